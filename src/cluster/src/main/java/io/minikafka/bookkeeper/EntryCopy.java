package io.minikafka.bookkeeper;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.apache.bookkeeper.client.api.BKException.Code;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.proto.BookieProtocol;

/**
 * One bookie's copy of an entry of a CRC32C ledger. A bookie never verifies what it stores or
 * returns, and BookKeeper's client does not say which copy it has rejected.
 *
 * @param stored the header and the payload; empty if the bookie returned none
 */
@SuppressWarnings("ArrayRecordComponent")
public record EntryCopy(BookieId bookie, State state, byte[] stored) {
  /** The ledger, the entry, the last confirmed entry and the ledger's length. */
  private static final int CHECKSUM_AT = 4 * Long.BYTES;

  private static final int PAYLOAD_AT = CHECKSUM_AT + Integer.BYTES;

  /** What the bookie responded. */
  public enum State {
    INTACT,
    /** The checksum is wrong, or the bookie cannot read its file. */
    CORRUPT,
    MISSING,
    /** No response, or one that says nothing about the copy. */
    UNKNOWN
  }

  /** The result completes within the client's read timeout, and never exceptionally. */
  public static CompletableFuture<EntryCopy> read(
      BookieClient client, BookieId bookie, long ledger, long entry) {
    CompletableFuture<EntryCopy> copy = new CompletableFuture<>();
    client.readEntry(
        bookie,
        ledger,
        entry,
        (code, _, _, buffer, _) -> {
          byte[] stored = new byte[code == Code.OK ? buffer.readableBytes() : 0];
          if (code == Code.OK) {
            buffer.getBytes(buffer.readerIndex(), stored);
          }
          boolean intact = isIntact(stored, ledger, entry);
          copy.complete(new EntryCopy(bookie, intact ? State.INTACT : failure(code), stored));
        },
        null,
        BookieProtocol.FLAG_NONE);
    return copy;
  }

  /** What the result code of a read says about a copy that is not intact. */
  public static State failure(int code) {
    return switch (code) {
      case Code.OK, Code.DigestMatchException, Code.ReadException -> State.CORRUPT;
      // A refilling bookie gives the last code for an entry that it does not have.
      case Code.NoSuchEntryException, Code.NoSuchLedgerExistsException, Code.DataUnknownException ->
          State.MISSING;
      default -> State.UNKNOWN;
    };
  }

  private static boolean isIntact(byte[] stored, long ledger, long entry) {
    if (stored.length < PAYLOAD_AT) {
      return false;
    }
    CRC32C crc = new CRC32C();
    crc.update(stored, 0, CHECKSUM_AT);
    crc.update(stored, PAYLOAD_AT, stored.length - PAYLOAD_AT);
    ByteBuffer in = ByteBuffer.wrap(stored);
    return in.getLong() == ledger
        && in.getLong() == entry
        && in.getInt(CHECKSUM_AT) == (int) crc.getValue();
  }

  public byte[] payload() {
    return Arrays.copyOfRange(stored, Math.min(PAYLOAD_AT, stored.length), stored.length);
  }
}
