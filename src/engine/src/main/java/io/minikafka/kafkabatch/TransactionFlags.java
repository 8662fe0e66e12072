package io.minikafka.kafkabatch;

import io.minikafka.record.BatchMarker;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Entry;
import java.nio.ByteBuffer;

/** Flags of a stored batch header, so that transaction state can be rebuilt from headers alone. */
public final class TransactionFlags {
  /** The records belong to a transaction. */
  public static final int DATA = 1 << 1;

  /** A control batch that commits its producer's transaction. */
  public static final int COMMIT = 1 << 2;

  /** A control batch that aborts it. */
  public static final int ABORT = 1 << 4;

  static final int ALL = DATA | COMMIT | ABORT;

  private TransactionFlags() {}

  /** One of the flags, or 0 outside transactions. */
  public static int of(ByteBuffer in, int headerAt) {
    return Entry.flags(Entry.kword(in, headerAt)) & ALL;
  }

  public static int of(CheckedBatch batch) {
    return of(batch.buffer(), batch.markerAt());
  }

  public static int of(BatchMarker header) {
    return header.flags() & ALL;
  }

  public static boolean isControl(int flags) {
    return (flags & (COMMIT | ABORT)) != 0;
  }
}
