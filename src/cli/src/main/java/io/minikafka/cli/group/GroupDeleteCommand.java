package io.minikafka.cli.group;

import io.minikafka.admin.v1.GroupServiceDeleteRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete",
    description = "Delete empty groups and their committed offsets.",
    footer = {
      "",
      "Shows what will be deleted and asks for confirmation.",
      "",
      "Examples:",
      "  minikafka group delete test-1 test-2",
      "  minikafka group delete invoices --yes --output json > invoices.json",
      "  minikafka group reset invoices --from-file invoices.json"
    })
final class GroupDeleteCommand extends GroupDeletion {
  @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Group names.")
  List<String> names = new ArrayList<>();

  @Override
  List<String> groups() {
    return names.stream().distinct().toList();
  }

  @Override
  Offsets delete(String group, String expectedDigest, boolean validateOnly) throws IOException {
    GroupServiceDeleteRequest request =
        GroupServiceDeleteRequest.newBuilder()
            .setGroup(group)
            .setExpectedOffsetsDigest(expectedDigest)
            .setValidateOnly(validateOnly)
            .build();
    var response = admin.groups(stub -> stub.delete(request));
    return new Offsets(
        group, response.getOffsetsList(), response.getOffsetsDigest(), response.getWarningsList());
  }

  @Override
  String action() {
    return groups().size() == 1
        ? "delete group %s and its committed offsets".formatted(names.getFirst())
        : "delete %d groups and their committed offsets".formatted(groups().size());
  }

  @Override
  String inWords(Offsets deleted) {
    return "group " + deleted.group();
  }
}
