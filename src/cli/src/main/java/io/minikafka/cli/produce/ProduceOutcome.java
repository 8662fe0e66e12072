package io.minikafka.cli.produce;

import io.minikafka.Counted;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.client.Ack;
import io.minikafka.client.Durability;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.SendCallback;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What became of the records that were sent. Any thread: the acknowledgements come on others. */
final class ProduceOutcome {
  // Guarded by this.
  private long acknowledgedBytes;
  private long acknowledged;
  private long taken;
  private @Nullable MinikafkaException failure;
  private @Nullable Durability least;
  private final NavigableMap<Integer, Part> parts = new TreeMap<>();

  /** What of one partition was acknowledged; others may have written in between. */
  private record Part(long records, long firstOffset, long lastOffset) {
    Part with(Part other) {
      return new Part(
          records + other.records,
          Math.min(firstOffset, other.firstOffset),
          Math.max(lastOffset, other.lastOffset));
    }
  }

  /** For one record with a value of so many bytes. */
  SendCallback of(int valueBytes) {
    synchronized (this) {
      taken++;
    }
    return new SendCallback() {
      @Override
      public void acknowledged(Ack ack) {
        accept(ack, valueBytes);
      }

      @Override
      public void failed(MinikafkaException error) {
        fail(error);
      }
    };
  }

  private synchronized void accept(Ack ack, int valueBytes) {
    acknowledged++;
    acknowledgedBytes += valueBytes;
    parts.merge(ack.partition().partition(), new Part(1, ack.offset(), ack.offset()), Part::with);
    if (least == null || ack.durability().compareTo(least) < 0) {
      least = ack.durability();
    }
  }

  private synchronized void fail(MinikafkaException error) {
    if (failure == null) {
      failure = error;
    }
  }

  /** The first failure, if there was one. */
  synchronized @Nullable MinikafkaException failure() {
    return failure;
  }

  synchronized void show(Progress progress) {
    progress.show(acknowledged, acknowledgedBytes);
  }

  /** The fields of the one object for programs. */
  synchronized JsonObject json(String topic) {
    String durability =
        least == Durability.TOPIC_POLICY ? "topic" : String.valueOf(least).toLowerCase(Locale.ROOT);
    return new JsonObject()
        .put("topic", topic)
        .put("recordCount", acknowledged)
        .put("failedRecordCount", taken - acknowledged)
        .put("valueBytes", acknowledgedBytes)
        .putIf(least != null, "durability", durability)
        .put(
            "partitions",
            parts.entrySet(),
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
    return taken == acknowledged
        ? line
        : "%s; %s not acknowledged"
            .formatted(line, Counted.grouped(taken - acknowledged, "record"));
  }
}
