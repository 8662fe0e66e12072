package io.minikafka.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.TestSettings;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterTlsWarningTest {
  /** Nothing connects to these addresses. */
  @ParameterizedTest
  @CsvSource({"'127.0.0.1,127.0.0.2,127.0.0.3', false", "'127.0.0.1,127.0.0.2,192.0.2.1', true"})
  void plaintextBeyondLoopbackGetsAWarning(String peers, boolean warns) {
    var options = ClusterSetup.storage(TestSettings.of(Path.of("unused"), "cluster.peers", peers));
    assertEquals(warns, ClusterSetup.tlsWarning(options).isPresent());
  }
}
