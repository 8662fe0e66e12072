package io.minikafka.bench.load;

import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Work;
import io.minikafka.client.ClientSettings;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Frames;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Fetches over a plain socket, and verifies every record's checksum without creating an object for
 * it. It sends the next fetch before it verifies the previous response. At the end of the
 * partition, it restarts from the beginning.
 */
public final class RawConsume implements Load {
  private static final int KINDS_READ =
      1 << Entry.KIND_MARKER | 1 << Entry.KIND_ATTRIBUTED | 1 << Entry.KIND_GAP;

  static final int MAX_WAIT_MS = 500;

  private final RawLink link;
  private final Lane lane;
  private final int fetchBytes;
  private final int recordBytes;
  private final long endOffset;

  /**
   * @param endOffset the offset after the partition's last record
   */
  public RawConsume(
      ClientSettings client, Lane lane, int fetchBytes, int recordBytes, long endOffset)
      throws IOException {
    this.lane = lane;
    this.fetchBytes = fetchBytes;
    this.recordBytes = recordBytes;
    this.endOffset = endOffset;
    this.link = RawLink.connect(client);
  }

  @Override
  public Work run(Limit limit) throws IOException {
    long began = System.nanoTime();
    long records = 0;
    long wireBytes = 0;
    sendFetch(0);
    boolean isLast = false;
    while (!isLast) {
      ByteBuffer body = link.readResponse();
      wireBytes += body.remaining();
      ByteBuffer entries = entries(body);
      long next = nextOffset(entries);
      isLast = limit.isReached(began, System.nanoTime(), wireBytes);
      if (!isLast) {
        sendFetch(next >= endOffset ? 0 : next);
      }
      records += check(entries);
    }
    return new Work(records, records * recordBytes, wireBytes, System.nanoTime() - began);
  }

  private void sendFetch(long offset) throws IOException {
    link.write(request(lane, offset, fetchBytes, MAX_WAIT_MS));
  }

  /** Encodes a fetch request for one partition. */
  public static ByteBuffer request(Lane lane, long offset, int fetchBytes, int maxWaitMs) {
    Fetch.Partition part =
        new Fetch.Partition(lane.topicId(), lane.partition(), offset, 0, fetchBytes);
    return Frames.request(
        Fetch.V1, 0, new Fetch.Request(maxWaitMs, 1, fetchBytes, KINDS_READ, List.of(part)));
  }

  /** Returns the entries of a fetch response, and fails if it has an error or no data. */
  static ByteBuffer entries(ByteBuffer body) throws IOException {
    Fetch.Answer answer = Fetch.V1.response().read(body).answers().getFirst();
    ErrorCode error = ErrorCode.of(answer.error());
    if (error != ErrorCode.NONE) {
      throw new IOException("fetch failed with " + error);
    }
    Blob blob = answer.entries();
    if (blob.length() == 0) {
      throw new IOException("a fetch before the log end returned no data");
    }
    return ((Bytes) blob).buffer();
  }

  /** Returns the offset after the last complete entry, without verifying checksums. */
  static long nextOffset(ByteBuffer entries) throws IOException {
    long next = -1;
    RecordCursor cursor = new RecordCursor(entries, 0, entries.limit());
    while (cursor.next()) {
      next = cursor.nextOffset();
    }
    if (next < 0) {
      throw new IOException("a fetch returned no complete entry");
    }
    return next;
  }

  private static long check(ByteBuffer entries) throws IOException {
    long records = 0;
    RecordCursor cursor = new RecordCursor(entries, 0, entries.limit());
    while (cursor.next()) {
      if (!Entry.checksumHolds(entries, cursor.position())) {
        throw new IOException("checksum mismatch at offset " + cursor.offset());
      }
      records += cursor.nextOffset() - cursor.offset();
    }
    return records;
  }

  @Override
  public void close() throws IOException {
    link.close();
  }
}
