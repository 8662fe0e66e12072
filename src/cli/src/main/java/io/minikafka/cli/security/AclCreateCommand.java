package io.minikafka.cli.security;

import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import java.io.IOException;
import java.util.List;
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
      List<Acl> denies = create(true);
      boolean removesAccess = !denies.stream().allMatch(Acl::getNeverMatches);
      if (removesAccess && !confirm(denies, AclText.warnings(denies), "restrict the access")) {
        return 1;
      }
    }
    List<Acl> created = create(dryRun);
    print(created, dryRun ? "would create" : "created");
    AclText.warnings(created).forEach(err()::println);
    return 0;
  }

  /** Returns the ACLs that did not exist yet. */
  private List<Acl> create(boolean validateOnly) throws IOException {
    var request =
        AclServiceCreateRequest.newBuilder().addAllAcls(acls()).setValidateOnly(validateOnly);
    return admin.acls(stub -> stub.create(request.build())).getAclsList();
  }
}
