package io.minikafka.cluster.member.bucket;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how often an object is read, because each request has a price. No thread waits for
 * another's request.
 */
public final class CachedRead<T> {
  /** Sends the request. */
  public interface Read<T> {
    T run() throws IOException;
  }

  private record Value<T>(T value, long readNanos) {}

  private final Read<T> read;
  private final long maxAgeNanos;
  private final LongSupplier nanoClock;
  private volatile @Nullable Value<T> last;

  public CachedRead(Read<T> read, Duration maxAge, LongSupplier nanoClock) {
    this.read = read;
    this.maxAgeNanos = maxAge.toNanos();
    this.nanoClock = nanoClock;
  }

  public T get() throws IOException {
    Value<T> known = last;
    return known != null && nanoClock.getAsLong() - known.readNanos < maxAgeNanos
        ? known.value
        : refresh();
  }

  public T refresh() throws IOException {
    T value = read.run();
    set(value);
    return value;
  }

  /** Call after a write. */
  public void set(T value) {
    last = new Value<>(value, nanoClock.getAsLong());
  }
}
