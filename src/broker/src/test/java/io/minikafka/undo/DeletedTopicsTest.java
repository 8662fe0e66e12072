package io.minikafka.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.directory.MetaStore;
import io.minikafka.golden.HexText;
import io.minikafka.partition.FakeStores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DeletedTopicsTest {
  @Test
  void aMalformedValueIsReplacedAndStoredBytesAreGolden() throws IOException {
    MetaStore meta = new FakeStores().meta();
    meta.replace("deleted-topics", ByteBuffer.allocate(1), 0);
    var deleted = new DeletedTopics(meta, () -> Instant.ofEpochMilli(5), 1000);
    deleted.add("t", 3);
    deleted.add("t", 6);
    deleted.store();
    assertEquals(
        ByteBuffer.wrap(HexText.golden("deleted-topics")),
        meta.read("deleted-topics").orElseThrow().value());
  }
}
