package io.minikafka.cluster.format;

import io.minikafka.codec.MalformedException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The root record: the data directory is its snapshot followed by its log ledgers.
 *
 * <pre>
 * "MKCR", u16 version 1, i64 snapshot ledger, i64 snapshot bytes, i64 log position, i64 time,
 * an i64 for each log ledger, u32 crc32c of all earlier bytes
 * </pre>
 *
 * @param logs in order; only the last can be open
 */
public record Root(Snapshot snapshot, List<Long> logs) {
  private static final byte[] MAGIC = "MKCR".getBytes(StandardCharsets.US_ASCII);
  private static final short VERSION = 1;
  private static final int FIXED_BYTES = 42;

  /**
   * The data directory at one position of the shared log.
   *
   * @param ledger {@link #NO_LEDGER} for the empty directory of a new cluster
   * @param bytes the position at which the snapshot ledger ends
   * @param logPosition the position at which the first log ledger begins
   */
  public record Snapshot(long ledger, long bytes, long logPosition, long timeMs) {
    public static final long NO_LEDGER = -1;

    public boolean exists() {
      return ledger != NO_LEDGER;
    }
  }

  public Root {
    logs = List.copyOf(logs);
  }

  public static Root empty(long nowMs) {
    return new Root(new Snapshot(Snapshot.NO_LEDGER, 0, 0, nowMs), List.of());
  }

  public Root withLog(long ledger) {
    List<Long> longer = new ArrayList<>(logs);
    longer.add(ledger);
    return new Root(snapshot, longer);
  }

  public byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(FIXED_BYTES + Long.BYTES * logs.size()).order(ByteOrder.LITTLE_ENDIAN);
    out.put(MAGIC).putShort(VERSION);
    out.putLong(snapshot.ledger).putLong(snapshot.bytes);
    out.putLong(snapshot.logPosition).putLong(snapshot.timeMs);
    logs.forEach(out::putLong);
    return out.putInt(checksum(out.array())).array();
  }

  /**
   * Verifies the checksum before the version, so that corruption is not mistaken for a newer
   * format.
   *
   * @throws MalformedException if it is corrupt or has a newer format
   */
  public static Root decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (bytes.length < 10 || !Arrays.equals(bytes, 0, 4, MAGIC, 0, 4)) {
      throw new MalformedException("it does not begin with MKCR");
    }
    if (in.getInt(bytes.length - Integer.BYTES) != checksum(bytes)) {
      throw new MalformedException("checksum mismatch");
    }
    short version = in.position(MAGIC.length).getShort();
    if (version != VERSION) {
      throw new MalformedException(
          "it has version %d and this build supports %d; use a newer minikafka"
              .formatted(version, VERSION));
    }
    if (bytes.length < FIXED_BYTES || (bytes.length - FIXED_BYTES) % Long.BYTES != 0) {
      throw new MalformedException("it has a length of %d bytes".formatted(bytes.length));
    }
    Snapshot snapshot = new Snapshot(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    List<Long> logs = new ArrayList<>();
    while (in.remaining() > Integer.BYTES) {
      logs.add(in.getLong());
    }
    return new Root(snapshot, logs);
  }

  private static int checksum(byte[] record) {
    CRC32C crc = new CRC32C();
    crc.update(record, 0, record.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
