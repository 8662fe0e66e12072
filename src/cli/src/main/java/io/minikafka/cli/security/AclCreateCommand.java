package io.minikafka.cli.security;

import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.admin.v1.AclServiceCreateResponse;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

@Command(
    name = "create",
    description = "Allow or deny operations to a principal.",
    footer = {
      "",
      "A deny removes access, so it asks for confirmation.",
      "",
      "Examples:",
      "  minikafka acl create alice --producer --topic orders",
      "  minikafka acl create bob --consumer --topic orders --group billing",
      "  minikafka acl create carol --operation all --topic team- --prefixed",
      "  minikafka acl create Group:payments --consumer --topic orders --group billing"
    })
final class AclCreateCommand extends AclChangeCommand {
  @Override
  public Integer call() throws IOException {
    if (deny && !dryRun && !consent.yes) {
      AclServiceCreateResponse preview = create(true);
      List<Acl> denies = preview.getAclsList();
      boolean removesAccess = !denies.stream().allMatch(Acl::getNeverMatches);
      if (removesAccess && !confirm(denies, warnings(preview), "restrict the access")) {
        return 1;
      }
    }
    AclServiceCreateResponse created = create(dryRun);
    print(created.getAclsList(), dryRun ? "would create" : "created");
    warnings(created).forEach(err()::println);
    return 0;
  }

  private static List<String> warnings(AclServiceCreateResponse response) {
    return Stream.concat(
            AclText.warnings(response.getAclsList()).stream(),
            response.getWarningsList().stream().map("warning: "::concat))
        .toList();
  }

  private AclServiceCreateResponse create(boolean validateOnly) throws IOException {
    var request =
        AclServiceCreateRequest.newBuilder().addAllAcls(acls()).setValidateOnly(validateOnly);
    return admin.acls(stub -> stub.create(request.build()));
  }
}
