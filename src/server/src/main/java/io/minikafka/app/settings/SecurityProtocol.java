package io.minikafka.app.settings;

import java.util.Arrays;
import java.util.Optional;

/** The security protocol of a listener, under Kafka's name. */
public enum SecurityProtocol {
  PLAINTEXT,
  SSL,
  SASL_PLAINTEXT,
  SASL_SSL;

  public static SecurityProtocol of(boolean sasl, boolean tls) {
    return sasl ? (tls ? SASL_SSL : SASL_PLAINTEXT) : (tls ? SSL : PLAINTEXT);
  }

  public static Optional<SecurityProtocol> named(String name) {
    return Arrays.stream(values()).filter(one -> one.name().equalsIgnoreCase(name)).findFirst();
  }

  public boolean usesSasl() {
    return this == SASL_PLAINTEXT || this == SASL_SSL;
  }

  public boolean usesTls() {
    return this == SSL || this == SASL_SSL;
  }
}
