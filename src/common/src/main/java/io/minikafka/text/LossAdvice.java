package io.minikafka.text;

import java.util.List;

/** What applications need after a restore, a truncating repair or a power failure. */
public final class LossAdvice {
  /** The steps without which an application gives wrong results or does not start. */
  public static final List<String> LINES =
      List.of(
          "Kafka Streams: stop every instance and delete its local state, which still has the removed records.",
          "Spark: set failOnDataLoss=false and no maxOffsetsPerTrigger, until it has read a new record from every partition.",
          "All steps for each kind of application: docs/recover/README.md#applications-after-a-loss");

  /** For the end of a log message. */
  public static final String TEXT = String.join(" ", LINES);

  private LossAdvice() {}
}
