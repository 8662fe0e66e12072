package io.minikafka.cli.security;

import java.util.List;

/** The operations that a kind of client needs. They imply {@code describe}. */
public enum AclRole {
  PRODUCER,
  CONSUMER;

  /**
   * @param type a resource type as the command line spells it
   */
  public List<String> operations(String type) {
    boolean producer = this == PRODUCER;
    return switch (type) {
      case "topic" -> producer ? List.of("write", "create") : List.of("read");
      case "group" -> producer ? List.of() : List.of("read");
      case "transactional-id" -> producer ? List.of("write") : List.of();
      default -> List.of();
    };
  }
}
