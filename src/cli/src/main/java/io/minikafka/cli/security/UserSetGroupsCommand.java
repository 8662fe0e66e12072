package io.minikafka.cli.security;

import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.UserServiceSetGroupsRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "set-groups",
    description = "Replace a user's groups, which ACLs for Group:NAME match.",
    footer = {
      "",
      "Asks for confirmation if the user leaves a group, or joins one that has a deny ACL.",
      "",
      "Examples:",
      "  minikafka user set-groups alice --member-of payments,oncall",
      "  minikafka user set-groups alice --none --yes"
    })
final class UserSetGroupsCommand extends ChangeCommand {
  @Parameters(paramLabel = "NAME", description = "User name.")
  String name = "";

  @Option(
      names = "--member-of",
      paramLabel = "GROUP",
      split = ",",
      description = "All groups of the user.")
  List<String> groups = new ArrayList<>();

  @Option(names = "--none", description = "Remove the user from every group.")
  boolean none;

  @Mixin ConsentOption consent;

  @Override
  public Integer call() throws IOException {
    if (groups.isEmpty() != none) {
      throw usageError("give either --member-of or --none");
    }
    List<String> sorted = groups.stream().distinct().sorted().toList();
    var request = UserServiceSetGroupsRequest.newBuilder().setName(name).addAllGroups(sorted);
    if (!dryRun && !consent.yes && !confirm(request)) {
      return 1;
    }
    admin.users(stub -> stub.setGroups(request.setValidateOnly(dryRun).build()));
    printResult(
        new JsonObject().put("user", name).put("groups", sorted).put("dryRun", dryRun),
        "%s the groups of user %s to %s"
            .formatted(
                dryRun ? "would set" : "set", name, none ? "none" : String.join(", ", sorted)));
    return 0;
  }

  /** A user loses access by leaving a group, or by joining one that has a deny ACL. */
  private boolean confirm(UserServiceSetGroupsRequest.Builder change) throws IOException {
    admin.users(stub -> stub.setGroups(change.setValidateOnly(true).build()));
    List<String> current =
        UserListCommand.list(admin).stream()
            .filter(user -> user.getName().equals(name))
            .flatMap(user -> user.getGroupsList().stream())
            .toList();
    change.getExpectedGroupsBuilder().addAllNames(current);
    List<String> denied =
        AclListCommand.list(admin, null).stream()
            .filter(Acl::getDeny)
            .map(Acl::getPrincipal)
            .toList();
    List<String> losses = new ArrayList<>();
    for (String group : current) {
      if (!groups.contains(group)) {
        losses.add("remove user %s from group %s".formatted(name, group));
      }
    }
    for (String group : change.getGroupsList()) {
      if (!current.contains(group) && denied.contains("Group:" + group)) {
        losses.add("apply the deny ACLs of group %s to user %s".formatted(group, name));
      }
    }
    return losses.isEmpty() || consent.isGiven(spec, String.join(", and ", losses));
  }
}
