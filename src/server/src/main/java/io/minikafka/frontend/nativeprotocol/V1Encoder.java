package io.minikafka.frontend.nativeprotocol;

import io.minikafka.TopicIds;
import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.codec.Blob;
import io.minikafka.partition.Partition;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Entry;
import io.minikafka.record.PartitionHash;
import io.minikafka.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/** Prepares entries for a fetch of version 1, which usually takes them as they are stored. */
record V1Encoder(boolean readsGaps, BufferPool pool) implements FetchEncoder {
  @Override
  public boolean converts() {
    return !readsGaps;
  }

  @Override
  public boolean converts(Partition partition) {
    return !readsGaps || TopicIds.isRestored(partition.id().topicId());
  }

  @Override
  public Blob encode(
      Blob entries, Partition partition, long fromOffset, Predicate<BatchMarker> aborted)
      throws IOException {
    Blob hashed =
        TopicIds.isRestored(partition.id().topicId())
            ? pool.copy(entries, in -> replaceHashes(in, partition))
            : entries;
    return readsGaps ? hashed : GapRemoval.copy(hashed, pool);
  }

  /** Clients expect the hash of the ID that they fetch from; see {@link TopicIds}. */
  private static int replaceHashes(ByteBuffer in, Partition partition) {
    long expected = PartitionHash.of(partition.id());
    RecordCursor cursor = new RecordCursor(in, 0, in.limit());
    while (cursor.next()) {
      int at = cursor.position();
      // A corrupt or foreign header stays as it is, so that the client reports it.
      if (BatchMarker.isMarker(in, at)
          && Entry.checksumHolds(in, at)
          && in.getLong(at + BatchMarker.PARTITION_HASH) == partition.hash()) {
        in.putLong(at + BatchMarker.PARTITION_HASH, expected);
        Entry.stampChecksum(in, at);
      }
    }
    return in.limit();
  }
}
