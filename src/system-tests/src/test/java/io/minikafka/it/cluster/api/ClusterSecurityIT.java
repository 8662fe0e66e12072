package io.minikafka.it.cluster.api;

import io.minikafka.it.cli.CommandMessagesIT;
import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.security.AclCommandLineIT;
import io.minikafka.it.security.AuthenticationIT;
import io.minikafka.it.security.EveryApiAuthorizationIT;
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
