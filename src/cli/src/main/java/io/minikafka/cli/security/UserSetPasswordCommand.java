package io.minikafka.cli.security;

import io.minikafka.admin.v1.UserServiceSetPasswordRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "set-password",
    description = "Change a user's password and close the user's connections.",
    footer = {
      "",
      "Examples:",
      "  minikafka user set-password alice",
      "  minikafka user set-password alice --new-password-file alice.txt --yes"
    })
final class UserSetPasswordCommand extends ChangeCommand {
  @Parameters(paramLabel = "NAME", description = "User name.")
  String name = "";

  @Mixin NewPasswordOption password;
  @Mixin ConsentOption consent;

  @Override
  public Integer call() throws IOException {
    var request =
        UserServiceSetPasswordRequest.newBuilder()
            .setName(name)
            .setPassword(password.read(spec.commandLine()));
    if (!dryRun && !consent.yes && !confirm(request)) {
      return 1;
    }
    admin.users(stub -> stub.setPassword(request.setValidateOnly(dryRun).build()));
    printResult(
        new JsonObject().put("user", name).put("dryRun", dryRun),
        (dryRun ? "would change the password of user " : "changed the password of user ") + name);
    return 0;
  }

  private boolean confirm(UserServiceSetPasswordRequest.Builder change) throws IOException {
    var validation = change.setValidateOnly(true).build();
    return admin.users(stub -> stub.setPassword(validation)).getUnchanged()
        || consent.isGiven(
            spec, "lock out the clients that use the current password of user " + name);
  }
}
