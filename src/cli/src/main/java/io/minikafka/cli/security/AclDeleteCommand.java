package io.minikafka.cli.security;

import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.AclServiceDeleteRequest;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "delete",
    description = "Delete the ACLs that 'acl create' makes with the same options.",
    footer = {
      "",
      "Examples:",
      "  minikafka acl delete alice --producer --topic orders",
      "  minikafka acl delete bob --all"
    })
final class AclDeleteCommand extends AclChangeCommand {
  @Option(names = "--all", description = "Delete every ACL of the principal.")
  boolean all;

  @Override
  public Integer call() throws IOException {
    if (all && describesAcls()) {
      throw usageError("--all cannot be combined with options that select ACLs");
    }
    var request =
        AclServiceDeleteRequest.newBuilder()
            .addAllAcls(all ? AclListCommand.list(admin, principal) : acls())
            .setValidateOnly(dryRun)
            .build();
    List<Acl> deleted = admin.acls(stub -> stub.delete(request)).getAclsList();
    if (deleted.isEmpty()) {
      // A mistyped revocation must not look like a success.
      throw new IOException("no ACL matches; see 'minikafka acl list'");
    }
    print(deleted, dryRun ? "would delete" : "deleted");
    return 0;
  }
}
