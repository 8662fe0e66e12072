package io.minikafka.frontend.kafka;

import static io.minikafka.security.acl.Operation.ALTER;
import static io.minikafka.security.acl.Operation.ALTER_CONFIGS;
import static io.minikafka.security.acl.Operation.CREATE;
import static io.minikafka.security.acl.Operation.DELETE;
import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.Operation.IDEMPOTENT_WRITE;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.CLUSTER;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import java.util.Arrays;
import org.apache.kafka.common.acl.AclOperation;

/** The bit sets in which responses tell a caller what it may do with a resource. */
public final class AuthorizedOperations {
  private AuthorizedOperations() {}

  public static int topic(Access access, String name) {
    return bits(
        access,
        TOPIC,
        name,
        READ,
        WRITE,
        CREATE,
        DELETE,
        ALTER,
        DESCRIBE,
        DESCRIBE_CONFIGS,
        ALTER_CONFIGS);
  }

  public static int group(Access access, String name) {
    return bits(access, GROUP, name, READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
  }

  public static int cluster(Access access) {
    return access.allowsCluster(DESCRIBE)
        ? bits(
            access,
            CLUSTER,
            ResourceType.CLUSTER_NAME,
            CREATE,
            ALTER,
            DESCRIBE,
            DESCRIBE_CONFIGS,
            ALTER_CONFIGS,
            Operation.CLUSTER_ACTION,
            IDEMPOTENT_WRITE)
        : 0;
  }

  private static int bits(Access access, ResourceType type, String name, Operation... operations) {
    return Arrays.stream(operations)
        .filter(operation -> access.allows(operation, type, name))
        .mapToInt(operation -> 1 << AclOperation.valueOf(operation.name()).code())
        .sum();
  }
}
