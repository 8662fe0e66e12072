package io.minikafka.cli.security;

import io.minikafka.admin.v1.UserServiceCreateRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "create",
    description = "Create a user with a password.",
    footer = {
      "",
      "Examples:",
      "  minikafka user create alice",
      "  minikafka user create alice --new-password-file alice.txt",
      "  minikafka user create alice --member-of payments"
    })
final class UserCreateCommand extends ChangeCommand {
  @Parameters(paramLabel = "NAME", description = "User name.")
  String name = "";

  @Mixin NewPasswordOption password;

  @Option(
      names = "--member-of",
      paramLabel = "GROUP",
      split = ",",
      description = "The user's groups, which ACLs for Group:NAME match.")
  List<String> groups = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    var request =
        UserServiceCreateRequest.newBuilder()
            .setName(name)
            .addAllGroups(groups)
            .setPassword(password.read(spec.commandLine()));
    admin.users(stub -> stub.create(request.setValidateOnly(dryRun).build()));
    printResult(
        new JsonObject().put("user", name).put("dryRun", dryRun),
        (dryRun ? "would create user " : "created user ") + name);
    return 0;
  }
}
