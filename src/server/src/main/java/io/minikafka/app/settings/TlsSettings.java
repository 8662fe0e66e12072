package io.minikafka.app.settings;

import io.smallrye.config.WithDefault;
import java.util.Optional;

/** TLS on both ports, {@code minikafka.tls.*}. */
public interface TlsSettings {
  /** PEM certificate chain, or a PKCS #12 or JKS store. Turns TLS on. Reloaded when it changes. */
  @Shared
  @WithDefault("")
  Optional<String> certFile();

  /** The unencrypted PEM key of the certificate in {@code minikafka.tls.cert-file}. */
  @Local
  @WithDefault("")
  Optional<String> keyFile();

  /** File with the password of the store in {@code minikafka.tls.cert-file}. */
  @Local
  @WithDefault("")
  Optional<String> passwordFile();

  /**
   * PEM file or store with the CAs whose client certificates authenticate a client. Needs {@code
   * security.enabled}.
   */
  @Shared
  @WithDefault("")
  Optional<String> clientCaFile();

  /** File with the password of the store in {@code minikafka.tls.client-ca-file}. */
  @Local
  @WithDefault("")
  Optional<String> clientCaPasswordFile();
}
