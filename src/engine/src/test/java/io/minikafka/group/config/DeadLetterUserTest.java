package io.minikafka.group.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeadLetterUserTest {
  @Test
  void storedTextIsStable() {
    Map.of("a@b;c@::1", UserGroups.LOCAL, "a@b;c@::1;?", UserGroups.UNKNOWN)
        .forEach((text, groups) -> {
          var caller = new Caller(0, "a@b;c", "", "::1", groups);
          assertEquals(text, DeadLetterUser.format(caller));
          assertEquals(caller, DeadLetterUser.parse(text));
        });
  }
}
