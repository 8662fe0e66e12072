package io.minikafka.cli.group;

import io.minikafka.Counted;
import io.minikafka.admin.v1.GroupServiceDeleteOffsetsRequest;
import io.minikafka.admin.v1.TopicPartitions;
import io.minikafka.cli.option.PartitionsConverter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete-offsets",
    description = "Delete committed offsets of an empty group.",
    footer = {
      "",
      "Consumers then start these partitions according to their reset policy. Shows"
          + " what will be deleted and asks for confirmation.",
      "",
      "Examples:",
      "  minikafka group delete-offsets invoices --topic orders",
      "  minikafka group delete-offsets invoices --topic orders:0,3 --yes"
    })
final class GroupDeleteOffsetsCommand extends GroupDeletion {
  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String name = "";

  @Option(
      names = "--topic",
      required = true,
      paramLabel = "TOPIC[:N,N…]",
      converter = PartitionsConverter.class,
      description = "A topic, or some of its partitions. Repeatable.")
  List<TopicPartitions> topics = new ArrayList<>();

  @Override
  List<String> groups() {
    return List.of(name);
  }

  @Override
  Offsets delete(String group, String expectedDigest, boolean validateOnly) throws IOException {
    GroupServiceDeleteOffsetsRequest request =
        GroupServiceDeleteOffsetsRequest.newBuilder()
            .setGroup(group)
            .addAllPartitions(topics)
            .setExpectedOffsetsDigest(expectedDigest)
            .setValidateOnly(validateOnly)
            .build();
    var response = admin.groups(stub -> stub.deleteOffsets(request));
    return new Offsets(
        group, response.getOffsetsList(), response.getOffsetsDigest(), response.getWarningsList());
  }

  @Override
  String action() {
    return "delete these offsets of group %s".formatted(name);
  }

  @Override
  String inWords(Offsets deleted) {
    return "%s of group %s".formatted(Counted.of(deleted.list().size(), "offset"), name);
  }
}
