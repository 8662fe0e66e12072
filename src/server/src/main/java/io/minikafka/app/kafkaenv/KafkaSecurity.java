package io.minikafka.app.kafkaenv;

import io.minikafka.protocol.StorePasswords;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * What Kafka's variables say about security and no setting can hold. Secrets stay out of the
 * settings, which the admin API shows.
 *
 * @param enabled whether the variables ask for authentication or ACLs
 * @param listeners by name
 * @param users the PLAIN passwords, by user
 * @param principalRules maps a certificate's subject to its principal
 */
public record KafkaSecurity(
    boolean enabled,
    Map<String, ListenerSecurity> listeners,
    Map<String, String> users,
    UnaryOperator<String> principalRules,
    StorePasswords.Source keyStore,
    StorePasswords.Source trustStore) {
  public static final KafkaSecurity NONE =
      new KafkaSecurity(
          false,
          Map.of(),
          Map.of(),
          UnaryOperator.identity(),
          StorePasswords.Source.NONE,
          StorePasswords.Source.NONE);

  @Override
  public String toString() {
    return "KafkaSecurity" + listeners;
  }
}
