package io.minikafka.broker.groups;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a limited number of time series to the groups that were used most recently. Unused groups
 * keep their offsets for years, and would otherwise take all the series. Not thread-safe.
 */
public final class LagSeries<K, V> {
  /**
   * The usual margin. Without one, groups that take turns to commit would keep evicting each
   * other's series.
   */
  public static final long MARGIN_MS = 300_000;

  private record Entry<K, V>(K key, V series, long lastUsedMs, long sequence) {}

  private final long max;
  private final long marginMs;
  private final Consumer<V> onRemoved;
  private final Map<K, Entry<K, V>> byKey = new HashMap<>();
  private final NavigableSet<Entry<K, V>> byLastUse =
      new TreeSet<>(
          Comparator.<Entry<K, V>>comparingLong(Entry::lastUsedMs)
              .thenComparingLong(Entry::sequence));
  private long nextSequence;
  private long firstOfSample;

  /**
   * @param marginMs a group evicts another's series only if its last use is later by more than this
   */
  public LagSeries(long max, long marginMs, Consumer<V> onRemoved) {
    this.max = max;
    this.marginMs = marginMs;
    this.onRemoved = onRemoved;
  }

  /**
   * Keeps or creates the key's series for the current sample. Returns null if the limit is reached
   * and no other series can be evicted.
   */
  public @Nullable V claim(K key, long lastUsedMs, Supplier<V> create) {
    Entry<K, V> known = byKey.get(key);
    if (known != null) {
      byLastUse.remove(known);
    } else if (byKey.size() >= max) {
      if (byLastUse.isEmpty() || byLastUse.first().lastUsedMs >= lastUsedMs - marginMs) {
        return null;
      }
      remove(byLastUse.first());
    }
    var entry =
        new Entry<>(key, known == null ? create.get() : known.series, lastUsedMs, nextSequence++);
    byKey.put(key, entry);
    byLastUse.add(entry);
    return entry.series;
  }

  @Nullable V get(K key) {
    Entry<K, V> entry = byKey.get(key);
    return entry == null ? null : entry.series;
  }

  public void forEach(BiConsumer<K, V> action) {
    byKey.forEach((key, entry) -> action.accept(key, entry.series));
  }

  /** Removes the series that have not been claimed since the last call. */
  public void endSample() {
    byLastUse.stream()
        .filter(entry -> entry.sequence < firstOfSample)
        .toList()
        .forEach(this::remove);
    firstOfSample = nextSequence;
  }

  public void clear() {
    firstOfSample = nextSequence;
    endSample();
  }

  private void remove(Entry<K, V> entry) {
    byKey.remove(entry.key);
    byLastUse.remove(entry);
    onRemoved.accept(entry.series);
  }
}
