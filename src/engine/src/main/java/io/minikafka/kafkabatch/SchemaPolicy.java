package io.minikafka.kafkabatch;

import io.minikafka.serde.Role;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which parts of a topic's records need a registered schema ID.
 *
 * @param registry gives nothing if the broker uses an outside registry
 */
public record SchemaPolicy(String topic, Set<Role> roles, Supplier<Optional<SchemaIds>> registry) {
  public static final SchemaPolicy NONE = new SchemaPolicy("", Set.of(), Optional::empty);

  /** A check for one batch; null if every record passes. */
  public @Nullable SchemaIdCheck newCheck() {
    return roles.isEmpty() ? null : new SchemaIdCheck(this);
  }
}
