package io.minikafka.frontend.kafka.security;

import java.io.IOException;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/** Kafka's {@code ssl.principal.mapping.rules}, evaluated by Kafka's own code. */
public final class PrincipalRules {
  private PrincipalRules() {}

  /**
   * Returns a function from a certificate's subject to its principal, or to an empty string if no
   * rule matches.
   *
   * @throws IllegalArgumentException if the rules are malformed
   */
  public static UnaryOperator<String> parse(String rules) {
    SslPrincipalMapper mapper = SslPrincipalMapper.fromRules(rules);
    return subject -> {
      try {
        return mapper.getName(subject);
      } catch (IOException noMatchingRule) {
        return "";
      }
    };
  }
}
