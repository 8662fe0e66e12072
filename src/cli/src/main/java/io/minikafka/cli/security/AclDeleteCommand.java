package io.minikafka.cli.security;

import io.minikafka.Counted;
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
      "  minikafka acl delete bob --all --yes"
    })
final class AclDeleteCommand extends AclChangeCommand {
  @Option(names = "--all", description = "Delete every ACL of the principal, including denies.")
  boolean all;

  @Override
  public Integer call() throws IOException {
    if (all && describesAcls()) {
      throw usageError("--all cannot be combined with options that select ACLs");
    }
    List<Acl> chosen = all ? AclListCommand.list(admin, principal) : acls();
    boolean previews = !dryRun && !consent.yes;
    if (previews) {
      // Only those that exist now are shown, so only they are deleted.
      chosen = delete(chosen, true);
      if (!confirm(chosen, warnings(chosen), "delete " + Counted.of(chosen.size(), "ACL"))) {
        return 1;
      }
    }
    List<Acl> deleted = delete(chosen, dryRun);
    print(deleted, dryRun ? "would delete" : "deleted");
    if (!previews && !output.isJson()) {
      warnings(deleted).forEach(err()::println);
    }
    return 0;
  }

  private static List<String> warnings(List<Acl> deleted) {
    long denies = deleted.stream().filter(Acl::getDeny).count();
    return denies == 0
        ? List.of()
        : List.of(
            "warning: deleting %s can widen access, because other allows then apply, such as those for '*' or a group"
                .formatted(Counted.of(denies, "deny ACL")));
  }

  private List<Acl> delete(List<Acl> chosen, boolean validateOnly) throws IOException {
    var request =
        AclServiceDeleteRequest.newBuilder()
            .addAllAcls(chosen)
            .setValidateOnly(validateOnly)
            .build();
    List<Acl> deleted = admin.acls(stub -> stub.delete(request)).getAclsList();
    if (deleted.isEmpty()) {
      // A mistyped revocation must not look like a success.
      throw new IOException("no ACL matches; see 'minikafka acl list'");
    }
    return deleted;
  }
}
