package io.minikafka.log.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.log.LogBench;
import io.minikafka.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class OpenLogTest {
  @Test
  void aChangeWithoutItsLockFailsAndChangesNothing(@TempDir Path data) throws IOException {
    try (var bench = new LogBench(data)) {
      var store = (PartitionLog) bench.open(LogBench.segments(4096));
      bench.append(store, 1, 3000);
      bench.append(store, 1, 3000);
      OpenLog log = store.openLog();
      LogState before = log.state();
      var sealed = before.content().sealed().getFirst();
      var active = before.content().active();
      Executable repair =
          () ->
              log.replaceEnd(before.content(), before.epoch(), LogState::damage, LogState::offline);

      assertNeeds("segments", () -> log.advanceStart(1));
      assertNeeds("segments", () -> log.replaceSegments(List.of(sealed), sealed, known -> known));
      assertNeeds("segments", repair);
      try (var _ = log.locks().changeSegments()) {
        assertNeeds("end", () -> log.advanceEnd(List.of(), active, 0, 3, 0, 0));
        assertNeeds("end", () -> log.roll(sealed, active));
        assertNeeds("end", log::beginEpoch);
        assertNeeds("end", repair);
        try (var _ = log.locks().changeEnd()) {
          assertNeeds("flush", () -> log.advanceDurable(2));
          assertNeeds("flush", repair);
        }
      }
      assertSame(before, log.state());
      store.close();
    }
  }

  private static void assertNeeds(String lock, Executable change) {
    assertEquals(
        "needs the " + lock + " lock", assertThrows(AssertionError.class, change).getMessage());
  }
}
