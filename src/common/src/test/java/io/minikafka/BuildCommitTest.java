package io.minikafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildCommitTest {
  private static final String HASH = "0123456789abcdef0123456789abcdef01234567";

  @ParameterizedTest
  @CsvSource({
    "$Format:%H$, ${env.BUILD_COMMIT}, 1.2.3",
    "$Format:%H$, '', 1.2.3",
    "$Format:%H$, " + HASH + ", 1.2.3+0123456789ab",
    "$Format:%H$, " + HASH + "-dirty, 1.2.3+0123456789ab-dirty",
    HASH + ", ${env.BUILD_COMMIT}, 1.2.3+0123456789ab",
    HASH + ", ffffffffffff, 1.2.3+0123456789ab"
  })
  void aVersionHasTheCommitThatTheBuildKnows(String archive, String checkout, String expected) {
    Properties build = new Properties();
    build.setProperty("archive", archive);
    build.setProperty("checkout", checkout);
    assertEquals(expected, BuildCommit.appendTo("1.2.3", build));
  }
}
