package io.minikafka.cli.consume;

import io.minikafka.TopicPartition;
import io.minikafka.cli.command.CorruptRangeException;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerRecord;
import io.minikafka.client.CorruptDataException;
import io.minikafka.client.DamagedRangeException;
import io.minikafka.client.FetchException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Polls for {@code consume}, and goes on behind damage if that is wanted; else it says how one can.
 * One thread.
 */
final class DamagePass {
  private final boolean skips;
  private final @Nullable String group;
  private final PrintWriter err;

  /** What came last that was not good, and was asked for once more. */
  private final Map<TopicPartition, CorruptDataException> doubted = new HashMap<>();

  /**
   * @param group as whose member it reads; null: of none
   */
  DamagePass(boolean skips, @Nullable String group, PrintWriter err) {
    this.skips = skips;
    this.group = group;
    this.err = err;
  }

  /**
   * What is there; nothing if damage was passed over just now, or what came is not good and the
   * broker is to look at it first.
   *
   * @throws CorruptRangeException with the way on, if it is not to be passed over
   */
  List<ConsumerRecord> poll(Consumer consumer, Duration maxWait) throws CorruptRangeException {
    try {
      return consumer.poll(maxWait);
    } catch (DamagedRangeException e) {
      long from = Math.max(e.from(), consumer.position(e.partition()));
      pass(consumer, new Damage(e.partition(), from, e.to()), e);
      return List.of();
    } catch (CorruptDataException e) {
      CorruptDataException first = doubted.put(e.partition(), e);
      if (first == null || first.offset() != e.offset()) {
        return List.of();
      }
      // The broker has looked, and found nothing or said nothing.
      OptionalLong to = first.goOnAt().isPresent() ? first.goOnAt() : e.goOnAt();
      if (to.isEmpty()) {
        throw new CorruptRangeException(
            "%s; run %s to find the corrupt range"
                .formatted(e.getMessage(), new ShellCommand("log verify", e.partition().topic())),
            e);
      }
      pass(consumer, new Damage(e.partition(), e.offset(), to.getAsLong()), e);
      return List.of();
    }
  }

  private record Damage(TopicPartition partition, long from, long to) {
    String text() {
      return "%s: offsets %d to %d are corrupt".formatted(partition, from, to - 1);
    }
  }

  private void pass(Consumer consumer, Damage damage, FetchException why)
      throws CorruptRangeException {
    if (!skips) {
      throw new CorruptRangeException("%s; %s".formatted(damage.text(), wayOn(damage)), why);
    }
    err.println(damage.text() + " and were skipped");
    consumer.seek(damage.partition(), damage.to());
  }

  private String wayOn(Damage damage) {
    TopicPartition at = damage.partition();
    ShellCommand skip =
        group == null
            ? new ShellCommand("consume", at.topic())
                .option("--partition", at.partition())
                .option("--from", damage.to())
            : new ShellCommand("group reset", group)
                .option("--topic", at.topic() + ":" + at.partition())
                .option("--to-offset", damage.to());
    return "to skip them, use --skip-damage or run " + skip;
  }
}
