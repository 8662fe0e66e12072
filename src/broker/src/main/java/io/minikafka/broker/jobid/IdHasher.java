package io.minikafka.broker.jobid;

import io.minikafka.broker.schedule.KeyHasher;
import io.minikafka.broker.schedule.send.NewJob;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Hashes the IDs of one topic with a secret, so that a sender cannot choose IDs that fill one
 * bucket or hide another ID. One thread at a time.
 */
final class IdHasher {
  private static final int PREFIX_BYTES = 2 * Long.BYTES;

  private final KeyHasher sha256 = new KeyHasher();
  private final ByteBuffer input = ByteBuffer.allocate(PREFIX_BYTES + NewJob.MAX_ID_BYTES);

  IdHasher(UUID secret, UUID topic) {
    input.putLong(secret.getMostSignificantBits() ^ topic.getMostSignificantBits());
    input.putLong(secret.getLeastSignificantBits() ^ topic.getLeastSignificantBits());
  }

  long hash(ByteBuffer id) {
    input.clear().put(PREFIX_BYTES, id, id.position(), id.remaining());
    return sha256.hash(input.limit(PREFIX_BYTES + id.remaining())).high();
  }
}
