package io.minikafka.cli.security;

import io.minikafka.admin.v1.Quota;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.cli.command.ChangeCommand;
import java.io.IOException;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Changes the quota of one user, or the default. */
abstract class QuotaChangeCommand extends ChangeCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "USER",
      description = "User name or certificate subject.")
  String user = "";

  @Option(
      names = "--default",
      description = "Change the default, which applies to each user without a rate of their own.")
  boolean isDefault;

  abstract QuotaServiceSetRequest.Builder rates();

  boolean isConfirmed() throws IOException {
    return true;
  }

  @Override
  public Integer call() throws IOException {
    if (user.equals(QuotaListCommand.DEFAULT)) {
      user = "";
      isDefault = true;
    }
    if (isDefault != user.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "give either USER or --default");
    }
    if (!dryRun && !isConfirmed()) {
      return 1;
    }
    var request = rates().setUser(user).setIsDefault(isDefault).setValidateOnly(dryRun).build();
    var response = admin.quotas(stub -> stub.set(request));
    Quota quota = response.getQuota();
    printResult(
        QuotaListCommand.json(quota).put("dryRun", dryRun),
        "%s %s: produce %s, fetch %s"
            .formatted(
                isDefault ? "the default quota" : "the quota of " + quota.getUser(),
                dryRun ? "would be" : "is now",
                QuotaListCommand.rate(quota.getProduceBytesPerSecond()),
                QuotaListCommand.rate(quota.getFetchBytesPerSecond())));
    QuotaListCommand.warning(quota).ifPresent(err()::println);
    response.getWarningsList().forEach(warning -> err().println("warning: " + warning));
    return 0;
  }
}
