package io.minikafka.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.HandTimers;
import io.minikafka.partition.FakeStores;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.security.quota.Quota;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleWarningsTest {
  private static RuleWarnings ruleWarnings(boolean secured) {
    return new RuleWarnings(TestSecurity.of(secured, new FakeStores().meta(), new HandTimers()));
  }

  private static String severity(Optional<RuleWarning> warning) {
    return warning.map(found -> found.severity().name()).orElse("NONE");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "* | NONE",
        "ANONYMOUS | NONE",
        "Ada Lovelace | NONE",
        "CN=app,O=Example | NONE",
        "OU=ops,O=Example | NONE",
        "'CN=app\\ ' | NONE",
        "system:serviceaccount:shop:app | NONE",
        "'bob ' | INVALID",
        "'\u200bbob' | INVALID",
        "User:bob | INVALID",
        "anonymous | NO_EFFECT",
        "admin | NO_EFFECT",
        "Group:ops | SUSPECT",
        "alice,bob | SUSPECT",
        "team-* | SUSPECT"
      })
  void theUserOfADeny(String user, String expected) {
    var acl = new Acl(user, "*", Operation.READ, ResourceType.TOPIC, "t", false, true);
    assertEquals(expected, severity(ruleWarnings(true).in(acl)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "READ | TOPIC | __consumer_offsets | false | NONE",
        "READ | TOPIC | . | true | NONE",
        "READ | TOPIC | . | false | INVALID",
        "READ | TOPIC | clicks,orders | false | INVALID",
        "READ | TOPIC | 'a ' | true | INVALID",
        "IDEMPOTENT_WRITE | TOPIC | 'a ' | false | INVALID",
        "READ | GROUP | my group | false | NONE",
        "READ | GROUP | 'billing ' | false | SUSPECT",
        "WRITE | GROUP | billing | false | SUSPECT",
        "CREATE | GROUP | billing | false | NO_EFFECT",
        "ALL | TRANSACTIONAL_ID | * | false | NONE",
        "IDEMPOTENT_WRITE | CLUSTER | kafka-cluster | false | NONE"
      })
  void theResourceOfAnAllow(
      Operation operation, ResourceType type, String name, boolean prefixed, String expected) {
    var acl = new Acl("bob", "*", operation, type, name, prefixed, false);
    assertEquals(expected, severity(ruleWarnings(true).in(acl)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "payments | NONE",
        "admin | NONE",
        "anonymous | NONE",
        "CN=ops,DC=example | NONE",
        "'ops ' | INVALID",
        "Group:ops | SUSPECT",
        "ops,dev | SUSPECT",
        "team-* | SUSPECT"
      })
  void theGroupOfADeny(String group, String expected) {
    var acl = new Acl(true, group, "*", Operation.READ, ResourceType.TOPIC, "t", false, true);
    assertEquals(expected, severity(ruleWarnings(true).in(acl)));
  }

  @Test
  void anOpenBrokerHasOnlyTheAnonymousUser() {
    assertEquals("NO_EFFECT", severity(ruleWarnings(false).inQuota("bob")));
    assertEquals("NONE", severity(ruleWarnings(false).inQuota("anonymous")));
    assertEquals("NONE", severity(ruleWarnings(false).inQuota(Quota.DEFAULT)));
    assertEquals("NONE", severity(ruleWarnings(true).inQuota("bob")));
  }
}
