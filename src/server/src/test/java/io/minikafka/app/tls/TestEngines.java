package io.minikafka.app.tls;

import io.minikafka.app.kafkaenv.KafkaSecurity;
import io.minikafka.app.settings.TlsSettings;
import java.io.IOException;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/** The data port's TLS engines, without Quarkus. */
public final class TestEngines {
  private TestEngines() {}

  public static Supplier<SSLEngine> of(TlsSettings settings, KafkaSecurity kafka)
      throws IOException {
    return TlsSetup.load(settings, kafka)::newEngine;
  }

  public static SSLEngine newEngine(TlsFiles files) {
    return files.newEngine();
  }
}
