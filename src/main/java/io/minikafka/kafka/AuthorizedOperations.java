package io.minikafka.kafka;

import java.util.Arrays;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The bit sets of permitted operations in responses. Without ACLs, every operation is permitted.
 */
public final class AuthorizedOperations {
  private static final int COMMON =
      bits(
          AclOperation.CREATE,
          AclOperation.ALTER,
          AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS);

  public static final int TOPIC =
      COMMON | bits(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE);
  public static final int CLUSTER =
      COMMON | bits(AclOperation.CLUSTER_ACTION, AclOperation.IDEMPOTENT_WRITE);

  public static final int GROUP =
      bits(
          AclOperation.READ,
          AclOperation.DELETE,
          AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS);

  private AuthorizedOperations() {}

  private static int bits(AclOperation... operations) {
    return Arrays.stream(operations).mapToInt(operation -> 1 << operation.code()).sum();
  }
}
