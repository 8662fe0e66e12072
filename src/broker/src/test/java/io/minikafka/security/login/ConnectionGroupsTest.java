package io.minikafka.security.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.minikafka.caller.UserGroups;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionGroupsTest {
  private static UserGroups large(String letter) {
    return UserGroups.ofToken(List.of(letter.repeat(1000)));
  }

  @Test
  void equalGroupsCountOnceAndUntilTheirLastConnectionCloses() {
    var memory = new ConnectionGroups(2000);
    UserGroups first = memory.acquire(large("a"));
    assertSame(first, memory.acquire(large("a")));
    assertEquals(UserGroups.UNKNOWN, memory.acquire(large("b")));
    memory.release(UserGroups.UNKNOWN);
    memory.release(first);
    assertEquals(UserGroups.UNKNOWN, memory.acquire(large("b")));
    memory.release(first);
    assertEquals(large("b"), memory.acquire(large("b")));
  }
}
