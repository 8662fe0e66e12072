package io.minikafka.cli.security;

import io.minikafka.admin.v1.Quota;
import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.cli.option.ConsentOption;
import java.io.IOException;
import java.util.Optional;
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
  @Mixin ConsentOption consent;

  private Optional<Quota> shown = Optional.empty();

  /** Lifting a limit deletes no records and removes no access, so a script needs no consent. */
  @Override
  boolean isConfirmed() throws IOException {
    if (!consent.asks()) {
      return true;
    }
    shown = Optional.of(current().orElseGet(Quota::getDefaultInstance));
    shown.ifPresent(quota ->
        out()
            .println(
                "would remove: produce %s, fetch %s"
                    .formatted(
                        QuotaListCommand.rate(quota.getProduceBytesPerSecond()),
                        QuotaListCommand.rate(quota.getFetchBytesPerSecond()))));
    return consent.isGiven(
        spec, isDefault ? "delete the default quota" : "delete the quota of " + user);
  }

  private Optional<Quota> current() throws IOException {
    String name = user.replaceFirst("^User:", "");
    return admin
        .quotas(stub -> stub.list(QuotaServiceListRequest.getDefaultInstance()))
        .getQuotasList()
        .stream()
        .filter(quota -> quota.getUser().equals(name))
        .findFirst();
  }

  @Override
  QuotaServiceSetRequest.Builder rates() {
    var request = QuotaServiceSetRequest.newBuilder();
    shown.ifPresent(request::setExpectedQuota);
    return request.setProduceBytesPerSecond(0).setFetchBytesPerSecond(0);
  }
}
