package io.minikafka.broker.records.search;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.OffsetReader;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.records.search.Piece.Part;
import io.minikafka.broker.schema.Decoded;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Utf8;
import io.minikafka.result.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Streams one record of any size. It reads the record again for each response, so that a slow
 * client never makes the broker hold a large record.
 */
public final class PieceFeed extends SteppedFeed<List<Piece>> {
  public static final int RESPONSE_BYTES = 256 << 10;

  /** Stands for the objects around a piece's bytes. */
  private static final int PIECE_BYTES = 150;

  private final Target target;
  private final long offset;
  private final ShownRecord shown;

  // What has been sent: whole fields, and bytes of the next one.
  private int sentFields;
  private int sentBytes;
  private boolean ended;

  public PieceFeed(
      Target target, long offset, ShownRecord shown, Executor executor, Runnable onClose) {
    super(executor, onClose);
    this.target = target;
    this.offset = offset;
    this.shown = shown;
  }

  @Override
  protected void step(CompletableFuture<Result<Optional<List<Piece>>>> response) {
    Result<Optional<List<Piece>>> next;
    try {
      next =
          ended
              ? Result.done(Optional.empty())
              : OffsetReader.readOne(target, offset, in -> Optional.of(new Response().fill(in)));
    } finally {
      shown.dropDecoded();
    }
    response.complete(next);
  }

  /** Changes the feed's position only when it is complete, because decoding can interrupt it. */
  private final class Response {
    private final List<Piece> pieces = new ArrayList<>();
    private int freeBytes = RESPONSE_BYTES;
    private int field;
    private int position;

    List<Piece> fill(RecordFields in) {
      boolean fits =
          add(Part.KEY, in.slice(in.keyAt, in.keyLength))
              && add(Part.VALUE, in.slice(in.valueAt, in.valueLength));
      in.rewindHeaders();
      while (fits && in.nextHeader()) {
        fits =
            add(Part.HEADER_KEY, in.slice(in.nameAt, in.nameLength))
                && add(Part.HEADER_VALUE, in.slice(in.headerValueAt, in.headerValueLength));
      }
      ShownRecord record = shown.moveTo(target.number(), in);
      ended =
          fits
              && add(Part.DECODED_KEY, json(record.decodedKey()))
              && add(Part.DECODED_VALUE, json(record.decodedValue()));
      sentFields = field;
      sentBytes = position;
      return pieces;
    }

    private static @Nullable ByteBuffer json(@Nullable Decoded decoded) {
      return decoded instanceof Decoded.Json json ? json.json().buffer() : null;
    }

    /** Returns whether the field is now complete. */
    private boolean add(Part part, @Nullable ByteBuffer whole) {
      if (field < sentFields) {
        field++;
        return true;
      }
      int from = field == sentFields ? sentBytes : 0;
      if (freeBytes <= 0) {
        return false;
      }
      int size = whole == null ? -1 : whole.limit();
      byte[] data = new byte[Math.clamp((long) size - from, 0, freeBytes)];
      if (whole != null) {
        whole.get(from, data);
      }
      boolean utf8 = whole != null && from == 0 && Utf8.isWellFormed(whole, 0, size);
      pieces.add(new Piece(part, size, utf8, from, Bytes.of(data)));
      freeBytes -= PIECE_BYTES + data.length;
      if (from + data.length < size) {
        position = from + data.length;
        return false;
      }
      field++;
      return true;
    }
  }
}
