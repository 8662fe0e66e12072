package io.minikafka.cli.security;

import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.AclServiceListRequest;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.command.AdminOption;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "list",
    description = "List ACLs.",
    footer = {"", "Examples:", "  minikafka acl list", "  minikafka acl list alice --output json"})
final class AclListCommand extends AdminCommand {
  @Parameters(
      paramLabel = "PRINCIPAL",
      arity = "0..1",
      description = "Only the ACLs that name this principal.")
  @Nullable String principal;

  @Override
  public Integer call() throws IOException {
    List<Acl> acls = list(admin, principal);
    printList(acls, AclText::json, AclText::table, "no ACLs found");
    AclText.warnings(acls).forEach(err()::println);
    return 0;
  }

  static List<Acl> list(AdminOption admin, @Nullable String principal) throws IOException {
    return admin
        .acls(stub -> stub.list(AclServiceListRequest.getDefaultInstance()))
        .getAclsList()
        .stream()
        .filter(acl -> principal == null || acl.getPrincipal().equals(AclText.principal(principal)))
        .toList();
  }
}
