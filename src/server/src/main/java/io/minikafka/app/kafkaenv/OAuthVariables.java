package io.minikafka.app.kafkaenv;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Translates the variables of Kafka's own validator for OAUTHBEARER tokens. */
final class OAuthVariables {
  private static final String KEY = "sasl.oauthbearer.";
  private static final String SETTING = "minikafka.security.oauth-";

  private final KafkaVariables variables;

  OAuthVariables(KafkaVariables variables) {
    this.variables = variables;
  }

  /**
   * @param listeners those that offer the mechanism
   */
  void translate(List<String> listeners) {
    if (listeners.isEmpty()) {
      return;
    }
    for (String listener : listeners) {
      String handler = keyFor(listener, "sasl.server.callback.handler.class");
      if (variables
          .get(handler)
          .filter(type ->
              !type.matches("org\\.apache\\.kafka\\..*\\.OAuthBearerValidatorCallbackHandler"))
          .isPresent()) {
        throw variables.malformed(handler, "Kafka's OAuthBearerValidatorCallbackHandler");
      }
    }
    require(listeners, "jwks.endpoint.url", "jwks-url");
    // Kafka can do without the issuer, but then accepts tokens of other tenants that share its
    // keys.
    require(listeners, "expected.issuer", "issuer");
    audience(listeners);
    variables
        .get(sharedKey(listeners, "sub.claim.name"))
        .ifPresent(claim -> variables.set(SETTING + "principal-claim", claim));
    variables
        .number(sharedKey(listeners, "clock.skew.seconds"))
        .ifPresent(
            skew -> variables.set(SETTING + "clock-skew-ms", TimeUnit.SECONDS.toMillis(skew)));
    variables
        .number(sharedKey(listeners, "jwks.endpoint.refresh.ms"))
        .ifPresent(interval -> variables.set(SETTING + "refresh-ms", interval));
  }

  /** As in Kafka, an expected audience is verified even if the variables allow otherwise. */
  private void audience(List<String> listeners) {
    String setting = SETTING + "allow-unverified-audience";
    boolean allowUnverified =
        variables.flag(sharedKey(listeners, "allow.unverified.audience")).orElse(false);
    boolean expected =
        variables.peek(sharedKey(listeners, "expected.audience")).isPresent()
            || variables.explicit(SETTING + "audience").isPresent();
    if (!expected && variables.explicit(setting).map(Boolean::valueOf).orElse(allowUnverified)) {
      variables.set(setting, true);
    } else {
      require(listeners, "expected.audience", "audience");
    }
  }

  private void require(List<String> listeners, String property, String setting) {
    String key = sharedKey(listeners, property);
    Optional<String> value = variables.get(key).or(() -> variables.explicit(SETTING + setting));
    variables.set(
        SETTING + setting,
        value.orElseThrow(() -> variables.refuse(key, "must be set for OAUTHBEARER")));
  }

  /** A key whose value applies to all of the listeners. */
  private String sharedKey(List<String> listeners, String property) {
    List<String> keys = listeners.stream().map(one -> keyFor(one, KEY + property)).toList();
    if (keys.stream().map(variables::get).distinct().count() > 1) {
      throw new IllegalArgumentException(
          "the listeners have different values for %s%s, but minikafka has one for all"
              .formatted(KEY, property));
    }
    return keys.getFirst();
  }

  private String keyFor(String listener, String property) {
    return variables.keyFor(listener, "oauthbearer", property);
  }
}
