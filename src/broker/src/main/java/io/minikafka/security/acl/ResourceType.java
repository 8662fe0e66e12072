package io.minikafka.security.acl;

import io.minikafka.acl.AclSyntax;
import java.util.Locale;

/** What an ACL protects. The names are Kafka's and are stored. */
public enum ResourceType {
  TOPIC,
  GROUP,
  CLUSTER,
  TRANSACTIONAL_ID;

  /** The name of the only resource of type {@link #CLUSTER}. */
  public static final String CLUSTER_NAME = AclSyntax.CLUSTER_NAME;

  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
