package io.minikafka.bench.load;

import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.model.Work;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Sends through a pipe as fast as its producer accepts records. Nothing is consumed. */
public final class PipeProduce implements Load, Pipe.Callback {
  private static final int RECORDS_PER_CLOCK_READ = 16;

  private final Pipe pipe;
  private final byte[] value;
  private final long entryBytes;
  private volatile @Nullable Exception failure;

  public PipeProduce(Pipe pipe, int recordBytes) {
    this.pipe = pipe;
    this.value = RecordValues.value(recordBytes);
    this.entryBytes = RecordValues.entryBytes(recordBytes);
  }

  @Override
  public Work run(Limit limit) throws IOException, InterruptedException {
    long began = System.nanoTime();
    long records = 0;
    do {
      for (int i = 0; i < RECORDS_PER_CLOCK_READ; i++) {
        pipe.send(value, this);
      }
      records += RECORDS_PER_CLOCK_READ;
    } while (!limit.isReached(began, System.nanoTime(), records * entryBytes));
    pipe.flush();
    Exception why = failure;
    if (why != null) {
      throw new IOException("a record was not acknowledged: " + why.getMessage(), why);
    }
    return new Work(
        records, records * value.length, records * entryBytes, System.nanoTime() - began);
  }

  @Override
  public void acknowledged() {}

  @Override
  public void failed(Exception why) {
    failure = why;
  }

  @Override
  public void close() {
    pipe.close();
  }
}
