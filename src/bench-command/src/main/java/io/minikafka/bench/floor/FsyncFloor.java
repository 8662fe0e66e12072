package io.minikafka.bench.floor;

import io.minikafka.bench.model.FloorKey;
import io.minikafka.bench.model.RecordValues;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** A positional write followed by an fsync: the cost of one durable append. */
final class FsyncFloor extends FloorLoad {
  private final ByteBuffer frame;

  FsyncFloor(FloorKey key, FileChannel file) {
    super(key, file);
    this.frame = RecordValues.direct(key.frameBytes());
  }

  @Override
  public void prepare() throws IOException {
    file.truncate(0);
  }

  @Override
  void step(long index) throws IOException {
    writeAt(frame, index * key.frameBytes());
    file.force(false);
  }
}
