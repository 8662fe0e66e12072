package io.minikafka.security;

import io.minikafka.Caller;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.result.Refusal;
import java.util.Optional;

/**
 * Derives the rights on a subject of the built-in registry from those on its topic, or on the
 * cluster. Kafka's ACL API has no resource type for subjects.
 */
public record SubjectAcls(Access access, String name) implements SubjectAccess {
  /** For a caller that changes nothing. */
  public SubjectAcls(Access access) {
    this(access, "");
  }

  public static SubjectAcls of(Security security, Caller caller) {
    return new SubjectAcls(
        security.access(caller), "user '" + caller.principal() + "' at " + caller.host());
  }

  @Override
  public boolean allows(Action action, String subject) {
    return access.allowsCluster(onCluster(action))
        || (!subject.isEmpty()
            && access.allows(onTopic(action), ResourceType.TOPIC, topic(subject)));
  }

  @Override
  public Optional<Refusal> check(Action action, String subject) {
    if (allows(action, subject)) {
      return Optional.empty();
    }
    return subject.isEmpty()
        ? access.checkCluster(onCluster(action))
        : access.check(onTopic(action), ResourceType.TOPIC, topic(subject));
  }

  /** A subject that is not named after a topic follows the ACLs of a topic with its own name. */
  private static String topic(String subject) {
    int suffix = subject.lastIndexOf('-');
    return suffix > 0 && (subject.endsWith("-key") || subject.endsWith("-value"))
        ? subject.substring(0, suffix)
        : subject;
  }

  private static Operation onTopic(Action action) {
    return switch (action) {
      case READ -> Operation.DESCRIBE;
      case REGISTER -> Operation.WRITE;
      case DELETE -> Operation.DELETE;
      case CONFIGURE -> Operation.ALTER_CONFIGS;
    };
  }

  private static Operation onCluster(Action action) {
    return switch (action) {
      case READ -> Operation.DESCRIBE;
      case REGISTER, DELETE -> Operation.ALTER;
      case CONFIGURE -> Operation.ALTER_CONFIGS;
    };
  }
}
