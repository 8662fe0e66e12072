package io.minikafka.cli.log;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.AppendedRecord;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.RecordHeader;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.KeyValues;
import io.minikafka.cli.option.PartitionerOption;
import io.minikafka.cli.option.WantedDurability;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "append",
    description = "Append one record for testing. Use produce for more.",
    footer = {
      "",
      "Examples:",
      "  minikafka log append access --key user-1 --value login",
      "  minikafka log append access --key user-1 --null-value --header why=test",
      "  minikafka log append access 3 --value hello --durability flushed"
    })
final class LogAppendCommand extends ChangeCommand {
  @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name.")
  String topic = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PARTITION",
      converter = WholeNumber.Partition.class,
      description = "Partition number. Default: chosen by key.")
  @Nullable Integer partition;

  @Option(names = "--key", paramLabel = "TEXT", description = "Record key. Default: null.")
  @Nullable String key;

  @ArgGroup(multiplicity = "1")
  Value value = new Value();

  /** What the record holds. */
  static final class Value {
    @Option(names = "--value", paramLabel = "TEXT", required = true, description = "Record value.")
    String text = "";

    @Option(
        names = "--null-value",
        required = true,
        description = "Append a tombstone, which deletes the key in a compacted topic.")
    boolean isNull;
  }

  @Option(names = "--header", paramLabel = "NAME=VALUE", description = "Add a header. Repeatable.")
  List<String> headers = List.of();

  @Option(
      names = "--durability",
      paramLabel = "topic|written|flushed",
      defaultValue = "topic",
      description =
          "When to acknowledge: topic (per the topic's flush.policy), written (in the page"
              + " cache) or flushed (after fsync). Default: topic.")
  WantedDurability durability = WantedDurability.TOPIC;

  @Mixin PartitionerOption partitioner;

  @Override
  public Integer call() throws IOException {
    LogServiceAppendRequest.Builder request =
        LogServiceAppendRequest.newBuilder()
            .setTopic(topic)
            .addRecords(appended())
            .setDurability(durability.overGrpc())
            .setPartitioner(partitioner.overGrpc())
            .setFollowTopicHash(partitioner.value == null)
            .setValidateOnly(dryRun);
    if (partition != null) {
      request.setPartition(partition);
    }
    for (AppendedRecord appended :
        admin.logs(stub -> stub.append(request.build())).getRecordsList()) {
      print(appended);
    }
    return 0;
  }

  private AppendRecord appended() {
    AppendRecord.Builder appended = AppendRecord.newBuilder();
    if (key != null) {
      appended.setKey(ByteString.copyFromUtf8(key));
    }
    if (!value.isNull) {
      appended.setValue(ByteString.copyFromUtf8(value.text));
    }
    for (String text : headers) {
      var header = KeyValues.header(text, spec);
      appended.addHeaders(
          RecordHeader.newBuilder()
              .setKey(header.getKey())
              .setValue(ByteString.copyFrom(header.getValue())));
    }
    return appended.build();
  }

  private void print(AppendedRecord appended) {
    printResult(
        JsonObject.of(topic, appended.getPartition())
            .put("dryRun", dryRun)
            .putIf(appended.hasOffset(), "offset", appended.getOffset())
            .putIf(appended.hasOffset(), "appendTime", appended.getAppendTime())
            .putIf(
                appended.hasOffset(), "durability", Formats.durability(appended.getDurability())),
        appended.hasOffset()
            ? "%s-%d offset %d, %s"
                .formatted(
                    topic,
                    appended.getPartition(),
                    appended.getOffset(),
                    Formats.durability(appended.getDurability()))
            : "would append to %s-%d".formatted(topic, appended.getPartition()));
  }
}
