package io.minikafka.bench;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** One pass over some rows of {@link CommandCosts}. */
@NullMarked
record CommandRound(TrialBroker broker, String name, double scale, long seed, CostTable table) {
  /** Fewer items could leave a search without results. */
  private static final int MIN_COUNT = 50;

  int scaled(int count) {
    return Math.max(MIN_COUNT, (int) Math.round(count * scale));
  }

  /** The name of a topic or group that the benchmark's user may use, and no other round has. */
  String resource(String purpose) {
    return TrialBroker.PREFIX + name + "-" + purpose;
  }

  /** Each call starts the same sequence. */
  OrderEvents events() {
    return new OrderEvents(seed);
  }

  /** A command that has skipped work must not get a figure. */
  static void expect(String what, long expected, long actual) throws IOException {
    if (actual != expected) {
      throw new IOException("%s: expected %d, found %d".formatted(what, expected, actual));
    }
  }
}
