package io.minikafka.cli.produce;

import io.minikafka.admin.v1.ScheduleServiceListRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.client.ProducerRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stops the mistakes with which {@code produce} would run a job at once. It asks the broker only
 * when the input looks like such a mistake, and lets everything pass if it gets no response. One
 * thread.
 */
final class ScheduleGuard {
  private static final String MAX_AHEAD = "message.timestamp.after.max.ms";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final String topic;
  private final Supplier<Optional<AdminOption>> admin;
  private @Nullable Boolean isSchedule;

  private interface Call<T> {
    T send(AdminOption broker) throws IOException;
  }

  ScheduleGuard(String topic, Supplier<Optional<AdminOption>> admin) {
    this.topic = topic;
    this.admin = admin;
  }

  /** The broker does not limit the timestamps of the native protocol in an ordinary topic. */
  void checkDueTime(long dueMs, PrintWriter err) throws IOException {
    long aheadMs = dueMs - System.currentTimeMillis();
    if (aheadMs <= 0) {
      return;
    }
    var request = TopicServiceDescribeRequest.newBuilder().setName(topic).build();
    OptionalLong limitMs =
        ask(broker -> broker.call(stub -> stub.withDeadlineAfter(TIMEOUT).describe(request)))
            .stream()
            .filter(described -> !described.hasSchedule())
            .flatMap(described -> described.getSettingsList().stream())
            .filter(setting -> setting.getKey().equals(MAX_AHEAD))
            .mapToLong(setting -> Long.parseLong(setting.getValue()))
            .findFirst();
    if (limitMs.isEmpty()) {
      return;
    }
    String problem = "%s is not a schedule, so its consumers get records at once".formatted(topic);
    if (aheadMs > limitMs.getAsLong()) {
      throw new IOException(
          "%s, and --at is beyond its %s; 'minikafka schedule list' shows the schedules"
              .formatted(problem, MAX_AHEAD));
    }
    err.println("warning: " + problem + ", whatever --at says");
  }

  /** An empty line looks like a cancellation, but it would replace the job with one that is due. */
  void checkValue(ProducerRecord record) throws IOException {
    if (record.timestamp().isEmpty()
        && record.key().isPresent()
        && record.value().filter(value -> value.length == 0).isPresent()
        && isSchedule()) {
      throw new IOException(
          "an empty value is a job that runs now; to cancel a job, use 'minikafka schedule cancel %s KEY', or add --at to send it"
              .formatted(topic));
    }
  }

  /** The list of schedules needs no right to read configs, which a producer often lacks. */
  boolean isSchedule() {
    if (isSchedule == null) {
      var all = ScheduleServiceListRequest.getDefaultInstance();
      isSchedule =
          ask(broker -> broker.schedules(stub -> stub.withDeadlineAfter(TIMEOUT).list(all)))
              .stream()
              .flatMap(listed -> listed.getSchedulesList().stream())
              .anyMatch(schedule -> schedule.getTopic().equals(topic));
    }
    return isSchedule;
  }

  /** Call it only if the topic {@link #isSchedule}. */
  AdminOption broker() {
    return admin.get().orElseThrow();
  }

  private <T> Optional<T> ask(Call<T> call) {
    Optional<AdminOption> broker = admin.get();
    try {
      return broker.isEmpty() ? Optional.empty() : Optional.of(call.send(broker.get()));
    } catch (IOException _) {
      // Producing needs only the data port.
      return Optional.empty();
    }
  }
}
