package io.minikafka.net;

import io.minikafka.net.memory.NetMemory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Feeds responses to the {@link TlsHandler} one chunk at a time, in place of sendfile. Records stay
 * in their files until the socket has taken the previous chunk, so a slow reader holds one chunk of
 * memory. Event loop only.
 */
final class TlsWriter extends ChannelOutboundHandlerAdapter {
  private static final System.Logger LOG = System.getLogger(TlsWriter.class.getName());

  /** The chunk size while memory is short. It fits into one TLS record. */
  private static final int SMALL_CHUNK_BYTES = 16_000;

  private static final int CHUNK_BYTES = 64_000;

  /**
   * A large chunk saves system calls. With its TLS overhead it still fits into a buffer of 256 KiB.
   */
  private static final int LARGE_CHUNK_BYTES = 240_000;

  /**
   * If the broker's network memory limit is below this size, chunks are smaller so that more
   * readers fit.
   */
  private static final long LARGE_CHUNKS_FROM_BYTES = 64 << 20;

  /** After this many bytes, the event loop's other connections get their turn. */
  private static final int BYTES_PER_TURN = 512_000;

  private final NetMemory memory;
  private final int chunkBytes;
  private final Queue<Part> parts = new ArrayDeque<>();

  /** Bytes of the first queued write that are already in a chunk. */
  private int consumed;

  private long queuedBytes;
  private long sentBytes;
  private boolean sending;

  /**
   * @param content a {@link ByteBuf} or a {@link SliceRegion}
   */
  private record Part(Object content, int length, ChannelPromise promise) {}

  TlsWriter(NetMemory memory) {
    this.memory = memory;
    this.chunkBytes =
        memory.limitBytes() < LARGE_CHUNKS_FROM_BYTES ? CHUNK_BYTES : LARGE_CHUNK_BYTES;
  }

  /** Plaintext bytes that the socket has taken. */
  long sentBytes() {
    return sentBytes;
  }

  @Override
  public void write(ChannelHandlerContext context, Object content, ChannelPromise promise) {
    int length = (int) ResponseEncoder.bytesOf(content);
    parts.add(new Part(content, length, promise));
    queuedBytes += length;
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (!sending) {
      send(context);
    }
  }

  private void send(ChannelHandlerContext context) {
    sending = true;
    for (int chunks = 1; !parts.isEmpty(); chunks++) {
      ChannelFuture sent = sendChunk(context);
      if (!sent.isDone() || chunks == BYTES_PER_TURN / chunkBytes) {
        sent.addListener(_ -> context.executor().execute(() -> send(context)));
        return;
      }
    }
    sending = false;
  }

  private ChannelFuture sendChunk(ChannelHandlerContext context) {
    Part first = parts.element();
    int firstBytes = first.length - consumed;
    // A large buffer is encrypted without a copy. Small writes are copied, to share a TLS record.
    ByteBuf source =
        firstBytes >= SMALL_CHUNK_BYTES && first.content instanceof ByteBuf buffer ? buffer : null;
    int length =
        (int)
            Math.min(
                source == null ? queuedBytes : firstBytes,
                memory.isShort() || memory.hasManyAnswers() ? SMALL_CHUNK_BYTES : chunkBytes);
    List<Part> finished = new ArrayList<>();
    ByteBuf chunk = null;
    ChannelFuture sent;
    memory.addAnswers(length);
    try {
      if (source == null) {
        chunk = context.alloc().directBuffer(length, length);
        fill(chunk, finished);
      } else {
        chunk = source.readRetainedSlice(length);
        advance(length, finished);
      }
      sent = context.writeAndFlush(chunk);
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      LOG.log(Level.WARNING, "Closing a connection: cannot send a response", e);
      ReferenceCountUtil.release(chunk);
      sent = context.newFailedFuture(e);
    }
    return sent.addListener(done -> {
      memory.releaseAnswers(length);
      if (done.isSuccess()) {
        sentBytes += length;
        finished.forEach(part -> part.promise.trySuccess());
      } else {
        failAll(finished, done.cause());
      }
    });
  }

  private void fill(ByteBuf chunk, List<Part> finished) throws IOException {
    do {
      Part part = parts.element();
      int length = Math.min(chunk.writableBytes(), part.length - consumed);
      if (part.content instanceof SliceRegion region) {
        region.copyTo(chunk, consumed, length);
      } else {
        chunk.writeBytes((ByteBuf) part.content, length);
      }
      advance(length, finished);
    } while (chunk.isWritable());
  }

  private void advance(int length, List<Part> finished) {
    consumed += length;
    queuedBytes -= length;
    if (consumed == parts.element().length) {
      finished.add(removeFirst());
    }
  }

  private Part removeFirst() {
    Part part = parts.remove();
    ReferenceCountUtil.release(part.content);
    queuedBytes -= part.length - consumed;
    consumed = 0;
    return part;
  }

  /** Fails all pending writes. The connection then sends no more responses. */
  private void failAll(List<Part> failed, Throwable cause) {
    while (!parts.isEmpty()) {
      failed.add(removeFirst());
    }
    failed.stream()
        .filter(part -> !part.promise.isVoid())
        .forEach(part -> part.promise.tryFailure(cause));
  }
}
