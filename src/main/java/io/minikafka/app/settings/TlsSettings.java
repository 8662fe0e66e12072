package io.minikafka.app.settings;

import io.smallrye.config.WithDefault;
import java.util.Optional;

/** TLS on both ports, {@code minikafka.tls.*}. */
public interface TlsSettings {
  /**
   * PEM certificate, followed by any intermediates. Both ports then speak only TLS. Reloaded when
   * it changes.
   */
  @WithDefault("")
  Optional<String> certFile();

  /** The certificate's unencrypted PEM key. */
  @WithDefault("")
  Optional<String> keyFile();

  /**
   * PEM file with the CAs whose client certificates authenticate a client. Needs {@code
   * security.enabled}.
   */
  @WithDefault("")
  Optional<String> clientCaFile();
}
