package io.minikafka.cli.topic;

import io.minikafka.admin.v1.RestoredTopic;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceRestoreRequest;
import io.minikafka.admin.v1.TopicServiceRestoreResponse;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.TimeConverter;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "restore",
    description = "Restore a topic from the bucket's history.",
    footer = {
      "",
      "Restores its records, its configs and its groups' offsets, all or nothing.",
      "If clients have created a deleted topic again, theirs becomes TOPIC-replaced.",
      "",
      "Examples:",
      "  minikafka topic restore orders",
      "  minikafka topic restore orders --at 2h --as orders-old"
    })
final class TopicRestoreCommand extends ChangeCommand {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long PROGRESS_BYTES = 1 << 20;

  @Parameters(paramLabel = "TOPIC", description = "Topic name.")
  String topic = "";

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description =
          "Use the topic's newest point not after this time (2026-01-31T12:00:00Z, or 2h for two hours ago). Default: just before its deletion.")
  @Nullable Instant at;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "Name of the restored topic. Default: the same.")
  @Nullable String newName;

  @Option(
      names = "--replace",
      description = "If a topic has that name, rename it to NAME-replaced.")
  boolean replace;

  @Option(names = "--accept-loss", description = "Restore what is left if data is missing.")
  boolean acceptLoss;

  private long reportedNanos;

  @Override
  public Integer call() throws IOException {
    if ("".equals(newName)) {
      throw usageError("--as needs a name");
    }
    var request =
        TopicServiceRestoreRequest.newBuilder()
            .setName(topic)
            .setNewName(Objects.requireNonNullElse(newName, ""))
            .setReplace(replace)
            .setAcceptLoss(acceptLoss)
            .setValidateOnly(dryRun);
    if (at != null) {
      request.setAt(Formats.toProto(at));
    }
    reportedNanos = System.nanoTime();
    admin.stream(
        TopicServiceGrpc::newBlockingStub, stub -> stub.restore(request.build()), this::print);
    return 0;
  }

  private boolean print(TopicServiceRestoreResponse message) {
    if (message.hasResult()) {
      printResult(
          json(message.getResult()),
          RestoreText.lines(message.getResult(), dryRun).toArray(String[]::new));
    } else if (message.getDownloadedBytes() >= PROGRESS_BYTES
        && System.nanoTime() - reportedNanos > PROGRESS_NANOS) {
      reportedNanos = System.nanoTime();
      err().println(RestoreText.progress(message));
    }
    return true;
  }

  private JsonObject json(RestoredTopic result) {
    return TopicJson.topic(result.getTopic())
        .put("point", TopicPointsCommand.json(result.getPoint()))
        .put("groupCount", result.getGroupCount())
        .put("abortedTransactions", result.getAbortedTransactionsList())
        .put(
            "suspendedSettings",
            result.getSuspendedSettingsList(),
            one ->
                new JsonObject()
                    .put("key", one.getKey())
                    .put("value", one.getValue())
                    .putNonEmpty("previousValue", one.getPreviousValue()))
        .putNonEmpty("replacedAs", result.getReplacedAs())
        .put("losses", result.getLossesList())
        .put("notes", result.getNotesList())
        .put("dryRun", dryRun);
  }
}
