package io.minikafka.cli.security;

import io.minikafka.admin.v1.AclServiceCreateRequest;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "create",
    description = "Allow or deny operations to a principal.",
    footer = {
      "",
      "Examples:",
      "  minikafka acl create alice --producer --topic orders",
      "  minikafka acl create bob --consumer --topic orders --group billing",
      "  minikafka acl create carol --operation all --topic team- --prefixed"
    })
final class AclCreateCommand extends AclChangeCommand {
  @Override
  public Integer call() throws IOException {
    var request =
        AclServiceCreateRequest.newBuilder().addAllAcls(acls()).setValidateOnly(dryRun).build();
    print(
        admin.acls(stub -> stub.create(request)).getAclsList(),
        dryRun ? "would create" : "created");
    Subjects.warning(principal).ifPresent(err()::println);
    return 0;
  }
}
