package io.minikafka.bench.floor;

import io.minikafka.bench.load.RawLink;
import io.minikafka.bench.model.FloorKey;
import io.minikafka.bench.model.FloorKey.Kind;
import io.minikafka.bench.model.RecordValues;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Requests and responses over one blocking loopback connection, served by a second thread. A sink
 * writes each request to the file, as a produce does. A source responds with a piece of the file by
 * sendfile, as a fetch does. A ping only responds.
 */
final class SocketFloor extends FloorLoad {
  private static final int CONTROL_BYTES = 8;
  private static final int FILL_BYTES = 1 << 20;

  private final SocketChannel channel;
  private final ByteBuffer request;
  private final ByteBuffer response;
  private final AtomicLong served = new AtomicLong();
  private final long sourcePieces;
  private int inFlight;

  /**
   * @param sourceBytes size of the file that a source reads repeatedly
   */
  SocketFloor(FloorKey key, FileChannel file, long sourceBytes) throws IOException {
    super(key, file);
    request = RecordValues.direct(key.kind() == Kind.SOURCE ? CONTROL_BYTES : key.frameBytes());
    response = RawLink.direct(key.kind() == Kind.SINK ? CONTROL_BYTES : key.frameBytes());
    sourcePieces = Math.max(1, sourceBytes / key.frameBytes());
    if (key.kind() == Kind.SOURCE) {
      ByteBuffer content = RecordValues.direct(FILL_BYTES);
      for (long at = 0; at < sourcePieces * key.frameBytes(); at += FILL_BYTES) {
        writeAt(content, at);
      }
    }
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.setOption(StandardSocketOptions.SO_RCVBUF, RawLink.SOCKET_BUFFER_BYTES);
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
      channel = RawLink.configure(SocketChannel.open());
      channel.connect(server.getLocalAddress());
      SocketChannel accepted = RawLink.configure(server.accept());
      Thread.ofPlatform().daemon().name("bench-floor").start(() -> serve(accepted));
    }
  }

  private void serve(SocketChannel connection) {
    ByteBuffer in = RawLink.direct(request.capacity());
    ByteBuffer out = key.kind() == Kind.PING ? in : RawLink.direct(CONTROL_BYTES);
    try (connection) {
      while (true) {
        read(connection, in);
        long index = served.getAndIncrement();
        if (key.kind() == Kind.SINK) {
          writeAt(in, index * key.frameBytes());
        }
        if (key.kind() == Kind.SOURCE) {
          long at = (index % sourcePieces) * key.frameBytes();
          for (long end = at + key.frameBytes(); at < end; ) {
            at += file.transferTo(at, end - at, connection);
          }
        } else {
          write(connection, out);
        }
      }
    } catch (IOException e) {
      // The client closed the connection, or will fail on its next read.
    }
  }

  @Override
  public void prepare() throws IOException {
    if (key.kind() == Kind.SINK) {
      file.truncate(0);
      served.set(0);
    }
  }

  @Override
  void step(long index) throws IOException {
    write(channel, request);
    if (++inFlight == key.window()) {
      read(channel, response);
      inFlight--;
    }
  }

  @Override
  void drain() throws IOException {
    for (; inFlight > 0; inFlight--) {
      read(channel, response);
    }
  }

  private static void read(SocketChannel from, ByteBuffer buffer) throws IOException {
    buffer.clear();
    while (buffer.hasRemaining()) {
      if (from.read(buffer) < 0) {
        throw new EOFException("the baseline connection was closed");
      }
    }
  }

  private static void write(SocketChannel to, ByteBuffer buffer) throws IOException {
    buffer.rewind();
    while (buffer.hasRemaining()) {
      to.write(buffer);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
    super.close();
  }
}
