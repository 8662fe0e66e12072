package io.minikafka.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.admin.v1.Recurrence;
import io.minikafka.cli.option.DueTimeConverter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code produce} that name a job, and say when it runs. */
final class JobOptions {
  private static final int MAX_ID_BYTES = 256;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "The name of one delayed or recurring job, by which it is replaced or cancelled. On a queue, --at gives a job without one a random ID.")
  @Nullable String id;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = DueTimeConverter.class,
      description =
          "The timestamp of every record: now, a duration after now (+30d) or a time with a zone. Only a queue from 'topic create --queue', or a schedule, delays records until then.")
  @Nullable Long timestamp;

  @Option(
      names = "--cron",
      paramLabel = "EXPRESSION",
      description =
          "Repeat the job, on a queue or a schedule: five fields, such as '0 6 * * mon-fri', or a name such as @daily.")
  @Nullable String cron;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "The time zone of --cron, such as Europe/Berlin. Default: UTC.")
  @Nullable String zone;

  boolean isDelayed() {
    return timestamp != null || cron != null;
  }

  /**
   * @param hasKeys whether another option gives the records their keys
   */
  Optional<String> usageError(boolean hasKeys) {
    if (id != null && hasKeys) {
      return Optional.of("--id cannot be combined with --key, --key-separator or --input json");
    }
    if (id != null && (id.isEmpty() || id.getBytes(UTF_8).length > MAX_ID_BYTES)) {
      return Optional.of("--id must have 1 to %d bytes".formatted(MAX_ID_BYTES));
    }
    if (cron == null) {
      return Optional.of("--zone needs --cron").filter(_ -> zone != null);
    }
    if (timestamp != null) {
      return Optional.of("--cron cannot be combined with --at");
    }
    return Optional.of("--cron needs --id, which names the job")
        .filter(_ -> id == null && !hasKeys);
  }

  /** Null without --cron. */
  @Nullable Recurrence recurrence() {
    if (cron == null) {
      return null;
    }
    Recurrence.Builder recurrence = Recurrence.newBuilder().setCron(cron);
    return (zone == null ? recurrence : recurrence.setZone(zone)).build();
  }
}
