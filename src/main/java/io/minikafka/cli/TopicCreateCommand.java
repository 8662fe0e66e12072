package io.minikafka.cli;

import io.grpc.Status;
import io.minikafka.Counted;
import io.minikafka.Names;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Creates a topic.",
    footer = {
      "",
      "Examples:",
      "  minikafka topic create access --partitions 8",
      "  minikafka topic create audit --config retention.ms=-1",
    })
final class TopicCreateCommand implements Change {
  @Parameters(paramLabel = "TOPIC", description = "1 to 200 of A-Z a-z 0-9 . _ -")
  String topic = "";

  @Option(
      names = "--partitions",
      paramLabel = "N",
      defaultValue = "1",
      converter = WholeNumber.PartitionCount.class,
      description = "1 to 10000 (1).")
  int partitions;

  @Option(
      names = "--config",
      paramLabel = "KEY=VALUE",
      description = {
        "A setting of this topic; may be repeated. describe shows them all.",
        "Times and sizes may have units: 7d, 64MiB."
      })
  List<String> config = new ArrayList<>();

  @Option(
      names = "--if-not-exists",
      description = "Succeed without changes if the topic already exists.")
  boolean ifNotExists;

  @Option(names = "--dry-run", description = "Only check; create nothing.")
  boolean dryRun;

  @Mixin OutputOption output;
  @Mixin AdminOption admin;
  @Spec CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    Names.topicNameError(topic)
        .ifPresent(
            wrong -> {
              throw new ParameterException(spec.commandLine(), wrong);
            });
    TopicServiceCreateRequest request =
        TopicServiceCreateRequest.newBuilder()
            .setName(topic)
            .setPartitionCount(partitions)
            .putAllSettings(KeyValues.parse(config, spec))
            .setValidateOnly(dryRun)
            .build();
    try {
      print(admin.call(stub -> stub.create(request)).getTopic(), false);
    } catch (CallFailedException e) {
      if (!ifNotExists || e.code() != Status.Code.ALREADY_EXISTS) {
        throw e;
      }
      var describe = TopicServiceDescribeRequest.newBuilder().setName(topic).build();
      print(admin.call(stub -> stub.describe(describe)).getTopic(), true);
    }
    return 0;
  }

  private void print(Topic result, boolean existed) throws IOException {
    String size = Counted.of(result.getPartitionCount(), "partition");
    String created =
        dryRun
            ? "would create %s with %s".formatted(topic, size)
            : "created %s with %s, id %s".formatted(topic, size, result.getId());
    output.print(
        spec,
        json -> {
          TopicJson.topic(json, result);
          json.writeBooleanField("dryRun", dryRun);
          if (ifNotExists) {
            json.writeBooleanField("existed", existed);
          }
        },
        existed ? "%s already exists with %s; no changes made".formatted(topic, size) : created);
  }
}
