package io.minikafka.it;

import io.minikafka.it.cluster.OnCluster;
import org.junit.jupiter.api.Nested;

/** The process tests of users and ACLs in all three protocols, against a cluster. */
@OnCluster
class ClusterSecurityIT {
  @Nested
  class Authentication extends AuthenticationIT {}

  @Nested
  class EveryApi extends EveryApiAuthorizationIT {}

  @Nested
  class Acls extends AclCommandLineIT {}

  @Nested
  class Messages extends CommandMessagesIT {}
}
