package io.minikafka.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The JUnit extension's API stays source and binary compatible with every release. The released
 * jars are stored without the broker that they bundle.
 */
class JunitApiIT {
  @ParameterizedTest
  @ValueSource(
      strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0"})
  void isCompatibleWith(String release) throws Exception {
    String prefix = System.getProperty("it.artifact.prefix");
    Path jar = Path.of(prefix.replaceFirst("minikafka-(?=[^/]*$)", "minikafka-junit-") + ".jar");
    assertEquals("", ReleasedApi.incompatibilities("junit-" + release, jar));
  }
}
