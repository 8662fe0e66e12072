package io.minikafka.cli.group;

import io.minikafka.Counted;
import io.minikafka.admin.v1.CommittedPartition;
import io.minikafka.admin.v1.GroupServiceDeleteOffsetsRequest;
import io.minikafka.admin.v1.TopicPartitions;
import io.minikafka.cli.option.PartitionsConverter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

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
  @Option(
      names = "--topic",
      required = true,
      paramLabel = "TOPIC[:N,N…]",
      converter = PartitionsConverter.class,
      description = "A topic, or some of its partitions. Repeatable.")
  List<TopicPartitions> topics = new ArrayList<>();

  @Override
  List<CommittedPartition> delete(boolean validateOnly) throws IOException {
    GroupServiceDeleteOffsetsRequest request =
        GroupServiceDeleteOffsetsRequest.newBuilder()
            .setGroup(group)
            .addAllPartitions(topics)
            .setValidateOnly(validateOnly)
            .build();
    return admin.groups(stub -> stub.deleteOffsets(request)).getOffsetsList();
  }

  @Override
  String action() {
    return "delete these offsets of group %s".formatted(group);
  }

  @Override
  String inWords(List<CommittedPartition> deleted) {
    return "%s of group %s".formatted(Counted.of(deleted.size(), "offset"), group);
  }
}
