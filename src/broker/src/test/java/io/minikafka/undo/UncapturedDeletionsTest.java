package io.minikafka.undo;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.directory.MetaStore;
import io.minikafka.golden.HexText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class UncapturedDeletionsTest {
  private long nowMs = 1004;

  @Test
  void theGoldenValueNamesATopicForTheHistorysDuration() throws IOException {
    byte[] golden = HexText.golden("uncaptured-topics");
    MetaStore meta =
        new MetaStore() {
          @Override
          public Optional<Versioned> read(String name) {
            assertEquals("uncaptured-topics", name);
            return Optional.of(new Versioned(ByteBuffer.wrap(golden).order(LITTLE_ENDIAN), 1));
          }

          @Override
          public boolean replace(String name, ByteBuffer value, long expectedVersion) {
            throw new AssertionError("a read must not write");
          }
        };
    var uncaptured = new UncapturedDeletions(meta, () -> Instant.ofEpochMilli(nowMs), 1000);
    assertEquals(
        List.of(new UncapturedDeletions.Named(new UUID(-1, 0), "t", 6, 5)), uncaptured.named("t"));
    assertEquals(List.of(), uncaptured.named("other"));
    nowMs++;
    assertEquals(List.of(), uncaptured.named("t"));
  }
}
