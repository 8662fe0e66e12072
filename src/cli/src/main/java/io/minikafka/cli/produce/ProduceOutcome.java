package io.minikafka.cli.produce;

import io.minikafka.Counted;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.client.Ack;
import io.minikafka.client.Durability;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.SendCallback;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What became of the records that were sent. Any thread: the acknowledgements come on others. */
final class ProduceOutcome {
  // The sending thread uses these for each record, so they do not need the lock.
  private final AtomicLong taken = new AtomicLong();
  private final AtomicReference<@Nullable MinikafkaException> failure = new AtomicReference<>();

  // Guarded by this.
  private long acknowledgedBytes;
  private long acknowledged;
  private @Nullable Durability least;
  private final NavigableMap<Integer, Part> parts = new TreeMap<>();

  /** What of one partition was acknowledged; others may have written in between. */
  private static final class Part {
    long records;
    long firstOffset = Long.MAX_VALUE;
    long lastOffset = Long.MIN_VALUE;

    void add(long offset) {
      records++;
      firstOffset = Math.min(firstOffset, offset);
      lastOffset = Math.max(lastOffset, offset);
    }
  }

  /** For one record with a value of so many bytes. */
  SendCallback of(int valueBytes) {
    taken.incrementAndGet();
    return new SendCallback() {
      @Override
      public void acknowledged(Ack ack) {
        accept(ack, valueBytes);
      }

      @Override
      public void failed(MinikafkaException error) {
        failure.compareAndSet(null, error);
      }
    };
  }

  private synchronized void accept(Ack ack, int valueBytes) {
    acknowledged++;
    acknowledgedBytes += valueBytes;
    parts.computeIfAbsent(ack.partition().partition(), _ -> new Part()).add(ack.offset());
    if (least == null || ack.durability().compareTo(least) < 0) {
      least = ack.durability();
    }
  }

  /** The first failure, if there was one. */
  @Nullable MinikafkaException failure() {
    return failure.get();
  }

  void show(Progress progress) {
    if (progress.isVisible()) {
      synchronized (this) {
        progress.show(acknowledged, acknowledgedBytes);
      }
    }
  }

  /**
   * The fields of the one object for programs.
   *
   * @param isForwarded whether the topic's schedule has the records, and so their offsets
   */
  synchronized JsonObject json(String topic, boolean isForwarded) {
    String durability =
        least == Durability.TOPIC_POLICY ? "topic" : String.valueOf(least).toLowerCase(Locale.ROOT);
    return new JsonObject()
        .put("topic", topic)
        .put("recordCount", acknowledged)
        .put("failedRecordCount", taken.get() - acknowledged)
        .put("valueBytes", acknowledgedBytes)
        .putIf(least != null, "durability", durability)
        .put(
            "partitions",
            isForwarded ? Set.<Map.Entry<Integer, Part>>of() : parts.entrySet(),
            part ->
                new JsonObject()
                    .put("partition", part.getKey())
                    .put("recordCount", part.getValue().records)
                    .put("firstOffset", part.getValue().firstOffset)
                    .put("lastOffset", part.getValue().lastOffset));
  }

  synchronized String summary(Progress progress) {
    String line = progress.summary(acknowledged, acknowledgedBytes);
    if (least != null) {
      line +=
          switch (least) {
            case TOPIC_POLICY -> "; acknowledged per the topic's flush policy";
            case WRITTEN -> "; acknowledged as written";
            case FLUSHED -> "; acknowledged as flushed";
          };
    }
    long unacknowledged = taken.get() - acknowledged;
    return unacknowledged == 0
        ? line
        : "%s; %s not acknowledged".formatted(line, Counted.grouped(unacknowledged, "record"));
  }
}
