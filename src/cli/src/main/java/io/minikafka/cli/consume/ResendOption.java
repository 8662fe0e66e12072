package io.minikafka.cli.consume;

import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.option.PartitionerOption;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.recordjson.RangeList;
import io.minikafka.cli.recordjson.ResendRun;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Makes {@code search} append copies of its results instead of printing them. */
final class ResendOption {
  @Option(
      names = "--resend-to",
      paramLabel = "TOPIC",
      description =
          "Append an exact copy of each result to this topic instead of printing it, and report how many were sent.")
  @Nullable String topic;

  @Mixin PartitionerOption partitioner;

  private volatile boolean interrupted;

  boolean isSet() {
    return topic != null;
  }

  /** An interrupt lets the call in flight finish, so that the count is exact. */
  void run(RecordServiceSearchRequest search, AdminOption admin, CommandLine command, boolean json)
      throws IOException {
    if (search.getFollow()
        || search.getOrderValue() != 0
        || search.hasMaxDuration()
        || search.getMaxScannedBytes() > 0) {
      throw new ParameterException(
          command,
          "--resend-to cannot be combined with --follow, --newest-first, --max-scan or --max-time");
    }
    String to = Objects.requireNonNull(topic);
    var run =
        new ResendRun(
            RecordServiceResendRequest.newBuilder()
                .setTopic(to)
                .setPartitioner(partitioner.overGrpc())
                .setSearch(search)
                .build());
    Thread hook = new Thread(this::interrupt, "interrupted");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      send(run, admin, command.getErr(), json);
    } finally {
      if (!interrupted) {
        Runtime.getRuntime().removeShutdownHook(hook);
      }
    }
    if (run.isIncomplete()) {
      throw new IOException("some records could not be read or tested, and were not resent");
    }
  }

  private synchronized void send(ResendRun run, AdminOption admin, PrintWriter err, boolean json)
      throws IOException {
    try (var _ = admin.keepConnections()) {
      boolean more = true;
      while (more && !interrupted) {
        more = admin.records(run::step);
      }
    } finally {
      report(run, err, json);
    }
  }

  private void interrupt() {
    interrupted = true;
    awaitReport();
  }

  private synchronized void awaitReport() {}

  private void report(ResendRun run, PrintWriter err, boolean json) {
    run.notes().forEach(err::println);
    String resume = RangeList.format(run.remaining());
    if (json) {
      new JsonObject().put("topic", topic).put("sentCount", run.sent()).print();
    }
    if (!json || run.isUncertain()) {
      err.println("resent " + run.summary());
    }
    if (!resume.isEmpty()) {
      err.println("to continue, add --resume " + resume);
    }
    err.flush();
  }
}
