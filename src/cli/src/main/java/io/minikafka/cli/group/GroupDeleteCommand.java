package io.minikafka.cli.group;

import io.minikafka.admin.v1.CommittedPartition;
import io.minikafka.admin.v1.GroupServiceDeleteRequest;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "delete",
    description = "Delete an empty group and its committed offsets.",
    footer = {
      "",
      "Shows what will be deleted and asks for confirmation.",
      "",
      "Examples:",
      "  minikafka group delete invoices",
      "  minikafka group delete invoices --yes --output json > invoices.json",
      "  minikafka group reset invoices --from-file invoices.json"
    })
final class GroupDeleteCommand extends GroupDeletion {
  @Override
  List<CommittedPartition> delete(boolean validateOnly) throws IOException {
    GroupServiceDeleteRequest request =
        GroupServiceDeleteRequest.newBuilder()
            .setGroup(group)
            .setValidateOnly(validateOnly)
            .build();
    return admin.groups(stub -> stub.delete(request)).getOffsetsList();
  }

  @Override
  String action() {
    return "delete group %s and its committed offsets".formatted(group);
  }

  @Override
  String inWords(List<CommittedPartition> deleted) {
    return "group " + group;
  }
}
