package io.minikafka.app.settings;

import io.smallrye.config.WithDefault;
import java.util.Optional;

/**
 * TLS on both ports, {@code minikafka.tls.}. The files are PEM and are reloaded when they change.
 */
public interface TlsSettings {
  /** The broker's certificate, followed by any intermediate certificates. Enables TLS. */
  @WithDefault("")
  Optional<String> certFile();

  /** The certificate's unencrypted private key. */
  @WithDefault("")
  Optional<String> keyFile();

  /** The CAs whose client certificates authenticate a client. */
  @WithDefault("")
  Optional<String> clientCaFile();
}
