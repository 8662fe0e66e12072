package io.minikafka.cluster.format;

import io.minikafka.codec.MalformedException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * An entry of a log or snapshot ledger: {@code u8 version, u64 position, operations}. Positions
 * count the bytes of operations, so a reader notices an entry that is missing or repeated.
 *
 * <p>A snapshot's operations create every name, set the archives, and write the bytes of all other
 * files. A snapshot may already contain later overwrites and truncations, so it is valid only with
 * the log after it. With a bucket, it may omit the content of a segment that this log deletes. It
 * then writes only the last byte, as zero, to record the length. It may also name an archive ledger
 * that has been deleted, if the log deletes or moves all the ledger's files and changes none.
 *
 * @param position where its operations begin
 * @param end where those of the next entry begin
 */
public record LogEntry(long position, long end, List<Operation> operations) {
  /** An entry of this size takes no further operation. */
  public static final int FULL_BYTES = 256 << 10;

  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 9;

  /**
   * @throws MalformedException if it is corrupt or has a newer format
   */
  public static LogEntry decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    try {
      byte version = in.get();
      if (version != VERSION) {
        throw new MalformedException(
            "the entry has version %d and this build supports %d; use a newer minikafka"
                .formatted(version, VERSION));
      }
      long position = in.getLong();
      List<Operation> operations = new ArrayList<>();
      while (in.hasRemaining()) {
        operations.add(OperationCodec.read(in));
      }
      return new LogEntry(position, position + bytes.length - HEADER_BYTES, operations);
    } catch (BufferUnderflowException e) {
      throw new MalformedException("the entry is truncated");
    }
  }

  /** Packs operations into consecutive entries. One thread at a time. */
  public static final class Builder {
    private ByteBuffer buffer = allocate(16 << 10);
    private long start;

    public Builder(long position) {
      this.start = position;
    }

    private static ByteBuffer allocate(int bytes) {
      return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN).position(HEADER_BYTES);
    }

    /** Copies an operation. The entry must not be full. */
    public void add(Operation operation) {
      int data = operation instanceof Operation.Write write ? write.bytes().remaining() : 0;
      int needed = buffer.position() + data + 2 * Operation.MAX_PATH_BYTES + 64;
      if (needed > buffer.capacity()) {
        buffer = allocate(needed + needed / 2).put(buffer.flip().position(HEADER_BYTES));
      }
      OperationCodec.write(operation, buffer);
    }

    public boolean isEmpty() {
      return buffer.position() == HEADER_BYTES;
    }

    public boolean isFull() {
      return buffer.position() >= FULL_BYTES;
    }

    /** The position of the entry that is being built. */
    public long start() {
      return start;
    }

    /** The position after the last operation. */
    public long end() {
      return start + buffer.position() - HEADER_BYTES;
    }

    /** Returns the entry, which may be empty, and begins the next. */
    public byte[] take() {
      buffer.put(0, VERSION).putLong(1, start);
      byte[] entry = new byte[buffer.position()];
      buffer.get(0, entry);
      start = end();
      buffer.position(HEADER_BYTES);
      return entry;
    }
  }
}
