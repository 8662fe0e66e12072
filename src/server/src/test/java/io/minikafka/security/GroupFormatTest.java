package io.minikafka.security;

import static io.minikafka.security.TestAcls.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.result.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups in stored data, which release 0.5.0 must not open. */
class GroupFormatTest {
  @TempDir Path data;

  private EmbeddedBroker start(String fixture) throws Exception {
    EmbeddedBroker.unpackFixture(fixture, data);
    return EmbeddedBroker.start(data, "security.enabled", "true", "security.super-users", "ops");
  }

  private static void assertNeedsFinalize(CompletableFuture<? extends Result<?>> change) {
    String error = assertInstanceOf(Result.Refused.class, change.join()).refusal().message();
    assertTrue(error.contains("upgrade finalize"), error);
  }

  @Test
  void nothingNamesAGroupUntilTheUpgradeIsFinalized() throws Exception {
    try (var broker = start("v5/clean.tar.gz")) {
      Security security = broker.controls().security();
      Authorizer acls = done(security.authorizer());
      List<Acl> both =
          List.of(
              done(TestAcls.parse("allow * read topic *")),
              done(TestAcls.parse("deny Group:a read topic orders")));
      for (boolean trial : List.of(true, false)) {
        assertNeedsFinalize(acls.create(Caller.BROKER, both, trial));
        assertNeedsFinalize(security.users().setGroups(Caller.BROKER, "alice", Set.of("a"), trial));
        assertNeedsFinalize(security.users().create(Caller.BROKER, "bob", "p", Set.of("a"), trial));
      }
      assertEquals(List.of(), acls.list());
      Access token = security.access(new Caller(1, "t", "", "", UserGroups.ofToken(List.of("a"))));
      assertEquals(UserGroups.LOCAL, token.storableCaller().groups());

      done(broker.controls().upgrade().finalizeUpgrade(Caller.BROKER, false).join());
      assertEquals(both, done(acls.create(Caller.BROKER, both, false).join()));
      assertEquals(UserGroups.UNKNOWN, token.storableCaller().groups());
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
