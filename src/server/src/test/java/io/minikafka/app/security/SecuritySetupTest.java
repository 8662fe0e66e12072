package io.minikafka.app.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.TestSettings;
import io.minikafka.app.kafkaenv.KafkaSecurity;
import io.minikafka.app.listener.Listeners;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.tls.TlsFiles;
import io.minikafka.protocol.StorePasswords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecuritySetupTest {
  @TempDir Path dir;

  private boolean warns(String... settings) {
    var read = TestSettings.of(dir, settings);
    return SecuritySetup.warning(read, new Listeners(read, KafkaSecurity.NONE), read.host())
        .isPresent();
  }

  @Test
  void warnsOnlyAboutAnOpenBrokerThatIsExposed() {
    assertTrue(warns("host", "0.0.0.0"));
    assertFalse(warns("host", "::1"));
    assertFalse(warns("host", "0.0.0.0", "security.enabled", "true"));
    assertTrue(warns("listeners", "A://0.0.0.0:1"));
    String open = "PLAINTEXT://0.0.0.0:1";
    assertFalse(warns("listeners", open, "security.enabled", "true"));
    assertTrue(warns("listeners", open, "security.enabled", "true", "security.acl-mode", "off"));
  }

  @Test
  void securityNeedsASuperuser() {
    var refused =
        assertThrows(
            StartRefused.class, () -> EmbeddedBroker.start(dir, "security.enabled", "true"));
    assertTrue(refused.getMessage().contains("admin-password-file"));
  }

  @Test
  void warnsIfNoSuperuserCanAuthenticate() throws Exception {
    String[] settings = {"security.enabled", "true", "security.super-users", "ops"};
    try (var broker = EmbeddedBroker.start(dir, settings)) {
      List<String> warnings =
          SecuritySetup.superUserWarnings(
              TestSettings.of(dir, settings), KafkaSecurity.NONE, broker.controls().security());
      assertTrue(warnings.getFirst().startsWith("No superuser can"));
    }
  }

  @Test
  void aKeyGivenInPlaceOfItsPathIsNotQuoted() {
    Path key = Path.of("-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----");
    var refused =
        assertThrows(
            IOException.class,
            () ->
                new TlsFiles(
                    new TlsFiles.Sources(
                        key,
                        key,
                        Optional.empty(),
                        StorePasswords.Source.NONE,
                        StorePasswords.Source.NONE),
                    InstantSource.system()));
    assertEquals("expected the path of a PEM file, not its content", refused.getMessage());
  }
}
