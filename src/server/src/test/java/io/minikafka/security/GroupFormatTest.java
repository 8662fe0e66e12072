package io.minikafka.security;

import static io.minikafka.security.TestAcls.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Authorizer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups in the data of earlier releases. */
class GroupFormatTest {
  @TempDir Path data;

  private EmbeddedBroker start(String fixture) throws Exception {
    EmbeddedBroker.unpackFixture(fixture, data);
    return EmbeddedBroker.start(data, "security.enabled", "true", "security.super-users", "ops");
  }

  @Test
  void format5TakesGroupsBeforeTheUpgradeIsFinalized() throws Exception {
    try (var broker = start("v5/clean.tar.gz")) {
      Security security = broker.controls().security();
      Authorizer acls = done(security.authorizer());
      List<Acl> both =
          List.of(
              done(TestAcls.parse("allow * read topic *")),
              done(TestAcls.parse("deny Group:a describe topic orders")));
      assertEquals(both, done(acls.create(Caller.BROKER, both, false).join()));
      done(security.users().create(Caller.BROKER, "bob", "p", Set.of("a"), false).join());
      assertFalse(security.access(new Caller(1, "bob", "", "")).seesTopic("orders"));
      Access token = security.access(new Caller(1, "t", "", "", UserGroups.ofToken(List.of("a"))));
      assertEquals(UserGroups.UNKNOWN, token.storableCaller().groups());
    }
  }

  @Test
  void createAclsTakesAGroupOnFormat5(@TempDir Path dir) throws Exception {
    EmbeddedBroker.unpackFixture("v5/clean.tar.gz", data);
    String password = Files.writeString(dir.resolve("password"), TestAcls.PASSWORD).toString();
    try (var broker =
            EmbeddedBroker.start(
                data, "security.enabled", "true", "security.admin-password-file", password);
        var admin = KafkaWire.login(broker.port(), "admin")) {
      var request = new CreateAclsRequestData();
      for (String principal : List.of("Group:a", "User:a")) {
        request
            .creations()
            .add(
                CreateAclsRequest.aclCreation(
                    new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                        new AccessControlEntry(
                            principal, "*", AclOperation.READ, AclPermissionType.ALLOW))));
      }
      CreateAclsResponseData response = admin.call(request, 3);
      assertEquals(0, response.results().get(0).errorCode());
      assertEquals(0, response.results().get(1).errorCode());
      assertEquals(
          Set.of(
              done(TestAcls.parse("allow a read topic t")),
              done(TestAcls.parse("allow Group:a read topic t"))),
          Set.copyOf(done(broker.controls().security().authorizer()).list()));
    }
  }

  @Test
  void theDenyOfFormat6StillApplies() throws Exception {
    try (var broker = start("v6/killed.tar.gz")) {
      Access alice = broker.controls().security().access(new Caller(1, "alice", "", ""));
      assertTrue(alice.seesTopic("orders"));
      assertFalse(alice.seesTopic("users"));
    }
  }
}
