package io.minikafka.cli.security;

import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.cli.option.PromptOption;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "delete",
    description = "Remove both rates of a user, or of the default.",
    footer = {
      "",
      "Examples:",
      "  minikafka quota delete alice",
      "  minikafka quota delete --default"
    })
final class QuotaDeleteCommand extends QuotaChangeCommand {
  @Mixin PromptOption prompt;

  @Override
  boolean isConfirmed() throws IOException {
    String question =
        isDefault ? "Delete the default quota?" : "Delete the quota of %s?".formatted(user);
    return !prompt.asks() || prompt.confirm(spec, currentRates(), question);
  }

  private List<String> currentRates() throws IOException {
    String name = user.replaceFirst("^User:", "");
    return admin
        .quotas(stub -> stub.list(QuotaServiceListRequest.getDefaultInstance()))
        .getQuotasList()
        .stream()
        .filter(quota -> quota.getUser().equals(name))
        .map(
            quota ->
                "would remove: produce %s, fetch %s"
                    .formatted(
                        QuotaListCommand.rate(quota.getProduceBytesPerSecond()),
                        QuotaListCommand.rate(quota.getFetchBytesPerSecond())))
        .toList();
  }

  @Override
  QuotaServiceSetRequest.Builder rates() {
    return QuotaServiceSetRequest.newBuilder()
        .setProduceBytesPerSecond(0)
        .setFetchBytesPerSecond(0);
  }
}
