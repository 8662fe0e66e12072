package io.minikafka.build;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Extended;
import io.minikafka.suite.TestSources;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

@Extended
class PackageSizeTest {
  private static final int MAX_FILES = 40;

  /** A package can span modules. Splitting the client's would make its internals public. */
  @Test
  void onlyTheClientsPackageHasMoreThanFortyFiles() throws IOException {
    Map<String, Long> files =
        TestSources.under("src/main/java").stream()
            .collect(
                groupingBy(
                    file -> file.getParent().toString().replaceFirst(".*/src/main/java/", ""),
                    counting()));
    files.values().removeIf(count -> count <= MAX_FILES);
    assertEquals(Set.of("io/minikafka/client"), files.keySet(), files::toString);
  }
}
