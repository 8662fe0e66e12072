package io.minikafka.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.membership.node.RoleWatch;
import io.minikafka.membership.node.StorageRoles;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StorageRolesTest {
  private static final String NO_WRITE = "has not completed a write for 10 s";

  private StorageRoles roles = new StorageRoles(true);

  /** The problem after some checks, before each of which these roles are performed. */
  private String after(int checks, RoleWatch... performed) {
    for (int i = 0; i < checks; i++) {
      List.of(performed).forEach(RoleWatch::performed);
      roles.check(true);
    }
    return roles.problem().orElse("");
  }

  private String afterAllRoles() {
    return after(1, roles.writes(), roles.reads(), roles.votes());
  }

  @Test
  void aNodeCountsOnlyOnceItHasPerformedEveryRole() {
    assertEquals("is starting", after(0));
    assertEquals("is starting", after(1, roles.writes(), roles.reads()));
    assertEquals("", after(1, roles.votes()));
  }

  @Test
  void noRoleMakesUpForAnother() {
    afterAllRoles();
    assertEquals(NO_WRITE, after(20, roles.reads(), roles.votes()));
    assertEquals("has not completed a read for 10 s", after(20, roles.writes(), roles.votes()));
    assertEquals(
        "has not logged a ZooKeeper transaction for 10 s",
        after(20, roles.writes(), roles.reads()));
  }

  @Test
  void onlyAVoterNeedsTheQuorum() {
    afterAllRoles();
    roles.check(false);
    assertEquals(Optional.of("is not in ZooKeeper's quorum"), roles.problem());

    roles = new StorageRoles(false);
    after(100, roles.writes(), roles.reads());
    roles.check(false);
    assertEquals(Optional.empty(), roles.problem());
  }

  @Test
  void aSlowNodeStaysReadyAndOneThatIsTooSlowStaysUnready() {
    for (int round = 0; round < 3; round++) {
      assertEquals("", afterAllRoles());
      assertEquals("", after(19));
    }
    for (int round = 0; round < 3; round++) {
      assertEquals(NO_WRITE, after(20));
      assertEquals(NO_WRITE, afterAllRoles());
      assertEquals(NO_WRITE, after(1));
    }
    assertEquals("", afterAllRoles());
  }
}
