package io.minikafka.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.AppendedRecord;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceAppendResponse;
import io.minikafka.admin.v1.Partitioner;
import io.minikafka.admin.v1.RecordHeader;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.KeyValues;
import io.minikafka.cli.option.PartitionerOption;
import io.minikafka.cli.option.WantedDurability;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.serde.ClientHash;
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
            .setValidateOnly(dryRun);
    if (partition != null) {
      request.setPartition(partition);
    } else if (partitioner.value == null) {
      request.setFollowTopicHash(true);
    } else if (partitioner.value == ClientHash.MURMUR2) {
      request.setPartitioner(Partitioner.PARTITIONER_MURMUR2);
    } else if (key != null && partitioner.value != ClientHash.FNV1A) {
      // The API has only those two hashes.
      var describe = TopicServiceDescribeRequest.newBuilder().setName(topic).build();
      int count = admin.call(stub -> stub.describe(describe)).getTopic().getPartitionCount();
      request.setPartition(partitioner.value.partition(key.getBytes(UTF_8), count));
    }
    for (AppendedRecord appended : append(request.build()).getRecordsList()) {
      print(appended);
    }
    return 0;
  }

  private LogServiceAppendResponse append(LogServiceAppendRequest request) throws IOException {
    try {
      return admin.logs(stub -> stub.append(request));
    } catch (CallFailedException e) {
      throw request.getFollowTopicHash() && e.isAbout("partition")
          ? e.hint(e.reason(), "choose with --partitioner, or give PARTITION")
          : e;
    }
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
