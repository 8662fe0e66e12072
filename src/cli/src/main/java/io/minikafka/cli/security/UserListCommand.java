package io.minikafka.cli.security;

import io.minikafka.admin.v1.User;
import io.minikafka.admin.v1.UserServiceListRequest;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "list",
    description = "List users.",
    footer = {"", "Examples:", "  minikafka user list", "  minikafka user list --output json"})
final class UserListCommand extends AdminCommand {
  @Override
  public Integer call() throws IOException {
    printList(list(admin), UserListCommand::json, UserListCommand::table, "there are no users yet");
    return 0;
  }

  static List<User> list(AdminOption admin) throws IOException {
    return admin
        .users(stub -> stub.list(UserServiceListRequest.getDefaultInstance()))
        .getUsersList();
  }

  private static JsonObject json(User user) {
    return new JsonObject()
        .put("user", user.getName())
        .put("superuser", user.getSuperuser())
        .put("mechanisms", user.getMechanismsList())
        .put("groups", user.getGroupsList());
  }

  private static Table table(List<User> users) {
    Table table = new Table("USER", "SUPERUSER", "MECHANISMS", "GROUPS");
    users.forEach(user ->
        table.row(
            user.getName(),
            user.getSuperuser() ? "yes" : "no",
            String.join(",", user.getMechanismsList()),
            user.getGroupsCount() == 0 ? "-" : String.join(",", user.getGroupsList())));
    return table;
  }
}
