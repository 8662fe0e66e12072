package io.minikafka.bench.floor;

import io.minikafka.bench.load.Load;
import io.minikafka.bench.model.FloorKey;
import io.minikafka.bench.model.Latencies;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Work;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Repeats one I/O operation with no broker involved. Owns a scratch file. */
abstract class FloorLoad implements Load {
  final FloorKey key;
  final FileChannel file;

  /** The duration of each operation; recorded for ping and fsync only. */
  final Latencies latencies = new Latencies();

  FloorLoad(FloorKey key, FileChannel file) {
    this.key = key;
    this.file = file;
  }

  /** Starts operation {@code index} of a repetition and waits while the window is full. */
  abstract void step(long index) throws IOException;

  /** Waits for the operations still in flight. */
  void drain() throws IOException {}

  @Override
  public Work run(Limit limit) throws IOException {
    boolean timed = key.kind() == FloorKey.Kind.PING || key.kind() == FloorKey.Kind.FSYNC;
    long began = System.nanoTime();
    long now = began;
    long count = 0;
    do {
      long before = now;
      step(count++);
      now = System.nanoTime();
      if (timed) {
        latencies.add(now - before);
      }
    } while (!limit.isReached(began, now, count * key.frameBytes()));
    drain();
    long bytes = count * key.frameBytes();
    return new Work(count, bytes, bytes, System.nanoTime() - began);
  }

  void writeAt(ByteBuffer bytes, long position) throws IOException {
    bytes.rewind();
    while (bytes.hasRemaining()) {
      file.write(bytes, position + bytes.position());
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
