package io.minikafka.cli.security;

import io.minikafka.admin.v1.UserServiceDeleteRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete",
    description = "Delete a user and close the user's connections. ACLs are kept.",
    footer = {
      "",
      "Examples:",
      "  minikafka user delete alice",
      "  minikafka user delete alice --yes"
    })
final class UserDeleteCommand extends ChangeCommand {
  @Parameters(paramLabel = "NAME", description = "User name.")
  String name = "";

  @Mixin ConsentOption consent;

  @Override
  public Integer call() throws IOException {
    var request = UserServiceDeleteRequest.newBuilder().setName(name);
    if (!dryRun && consent.asks()) {
      admin.users(stub -> stub.delete(request.setValidateOnly(true).build()));
      out()
          .println(
              "would delete user %s and close the user's connections; ACLs are kept"
                  .formatted(name));
    }
    if (!dryRun && !consent.isGiven(spec, "delete user %s".formatted(name))) {
      return 1;
    }
    admin.users(stub -> stub.delete(request.setValidateOnly(dryRun).build()));
    printResult(
        new JsonObject().put("user", name).put("dryRun", dryRun),
        (dryRun ? "would delete user " : "deleted user ") + name);
    return 0;
  }
}
