package io.minikafka.client;

import io.minikafka.codec.Blob;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Sink;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.Frames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An encoded request. Large blobs (byte fields, such as record batches) are not copied, so their
 * owners must not change them until the request has completed.
 */
record Frame(List<ByteBuffer> parts, int bytes) {
  /** A blob below this size is copied, which is cheaper than writing it as a separate buffer. */
  private static final int MIN_PART_BYTES = 1 << 10;

  /** The initial buffer size. Most requests fit, including one with a 100-byte record. */
  private static final int SMALL_BYTES = 320;

  static <Q> Frame of(Call<Q, ?> call, int correlationId, Q request) {
    Collector out = new Collector();
    out.u32(0);
    out.u8(call.api().code());
    out.u8(call.version());
    out.u32(correlationId);
    call.request().write(request, out);
    return out.finish();
  }

  /** A blob that belongs before the byte at {@code index} of the copied fields. */
  private record Insertion(int index, ByteBuffer blob) {}

  private static final class Collector implements Sink {
    private final BufferSink fields = new BufferSink(SMALL_BYTES);
    private final List<Insertion> insertions = new ArrayList<>(0);

    @Override
    public void u8(int value) {
      fields.u8(value);
    }

    @Override
    public void u16(int value) {
      fields.u16(value);
    }

    @Override
    public void u32(int value) {
      fields.u32(value);
    }

    @Override
    public void u64(long value) {
      fields.u64(value);
    }

    @Override
    public void raw(ByteBuffer bytes) {
      fields.raw(bytes);
    }

    @Override
    public void blob(Blob blob) {
      if (blob.length() >= MIN_PART_BYTES && blob instanceof Bytes bytes) {
        insertions.add(new Insertion(fields.length(), bytes.buffer()));
      } else {
        fields.blob(blob);
      }
    }

    Frame finish() {
      ByteBuffer rest = fields.toBuffer();
      List<ByteBuffer> parts = new ArrayList<>(2 * insertions.size() + 1);
      int bytes = fields.length();
      for (Insertion next : insertions) {
        parts.add(rest.duplicate().limit(next.index));
        parts.add(next.blob);
        rest.position(next.index);
        bytes = Math.addExact(bytes, next.blob.remaining());
      }
      parts.add(rest);
      fields.patchU32(0, bytes - Frames.LENGTH_BYTES);
      return new Frame(parts, bytes);
    }
  }
}
