package io.minikafka.cli.log;

import io.minikafka.admin.v1.FlushedPartition;
import io.minikafka.admin.v1.LogServiceFlushRequest;
import io.minikafka.admin.v1.LogServiceFlushResponse;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.command.Change;
import io.minikafka.cli.option.PartitionsParameters;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "flush",
    description = "Fsync appended records and wait until they are durable.",
    footer = {
      "",
      "Exits with status 1 if a partition cannot be flushed.",
      "",
      "Examples:",
      "  minikafka log flush access 0",
      "  minikafka log flush"
    })
final class LogFlushCommand extends AdminCommand implements Change {
  @Mixin PartitionsParameters of;

  @Override
  public Integer call() throws IOException {
    LogServiceFlushRequest.Builder request =
        LogServiceFlushRequest.newBuilder().setTopic(of.topic());
    if (of.partition != null) {
      request.setPartition(of.partition);
    }
    LogServiceFlushResponse answer = admin.logs(stub -> stub.flush(request.build()));
    if (answer.getPartitionsCount() == 0 && !output.isJson()) {
      out().println("nothing to flush");
    }
    int failed = 0;
    for (FlushedPartition flushed : answer.getPartitionsList()) {
      failed += flushed.getError().isEmpty() ? 0 : 1;
      print(flushed);
    }
    return failed == 0 ? 0 : 1;
  }

  private void print(FlushedPartition flushed) {
    printResult(
        JsonObject.of(flushed.getTopic(), flushed.getPartition())
            .put("durableOffset", flushed.getDurableOffset())
            .putNonEmpty("error", flushed.getError()),
        words(flushed));
  }

  private static String words(FlushedPartition flushed) {
    String name = flushed.getTopic() + "-" + flushed.getPartition();
    if (flushed.getDurableOffset() == 0) {
      return flushed.getError().isEmpty()
          ? name + " has no records, its next offset is 0"
          : "%s has no durable records: %s".formatted(name, flushed.getError());
    }
    return "%s is durable up to offset %d%s"
        .formatted(
            name,
            flushed.getDurableOffset() - 1,
            flushed.getError().isEmpty() ? "" : "; flush failed: " + flushed.getError());
  }
}
