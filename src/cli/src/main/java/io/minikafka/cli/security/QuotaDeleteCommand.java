package io.minikafka.cli.security;

import io.minikafka.admin.v1.QuotaServiceSetRequest;
import picocli.CommandLine.Command;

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
  @Override
  QuotaServiceSetRequest.Builder rates() {
    return QuotaServiceSetRequest.newBuilder()
        .setProduceBytesPerSecond(0)
        .setFetchBytesPerSecond(0);
  }
}
