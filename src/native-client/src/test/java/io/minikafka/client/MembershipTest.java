package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class MembershipTest {
  /** The names of the threads that run it; virtual ones are not among those the JVM lists. */
  private static List<String> threads() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(entry ->
            Arrays.stream(entry.getValue())
                .anyMatch(frame -> frame.getClassName().equals(Membership.class.getName())))
        .map(entry -> entry.getKey().getName().replaceAll("[0-9]+$", ""))
        .toList();
  }

  @Test
  void heartbeatsHaveAThreadThatBusyVirtualOnesCannotHoldUp() throws Exception {
    try (FakeServer server = new FakeServer().topic("t", 1);
        GroupReading member = GroupReading.of(server)) {
      member.pollUntilHeard("assigned t-0");

      assertEquals(List.of("minikafka-consumer-"), threads());
    }
  }
}
