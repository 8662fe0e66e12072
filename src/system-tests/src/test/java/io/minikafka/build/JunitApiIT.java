package io.minikafka.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The JUnit extension's API stays source and binary compatible with the last release, whose jar is
 * stored without the broker that it bundles.
 */
class JunitApiIT {
  @Test
  void isCompatibleWithTheLastRelease() throws Exception {
    String prefix = System.getProperty("it.artifact.prefix");
    Path jar = Path.of(prefix.replaceFirst("minikafka-(?=[^/]*$)", "minikafka-junit-") + ".jar");
    assertEquals("", ReleasedApi.incompatibilities("junit", jar, _ -> true));
  }
}
