package io.minikafka.cli.security;

import io.minikafka.admin.v1.Quota;
import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import io.minikafka.text.Amounts;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

@Command(
    name = "list",
    description = "List quotas.",
    footer = {"", "Examples:", "  minikafka quota list", "  minikafka quota list --output json"})
final class QuotaListCommand extends AdminCommand {
  /** Stands for the user of the default quota, in output and input. */
  static final String DEFAULT = "(default)";

  @Override
  public Integer call() throws IOException {
    List<Quota> quotas =
        admin
            .quotas(stub -> stub.list(QuotaServiceListRequest.getDefaultInstance()))
            .getQuotasList();
    printList(quotas, QuotaListCommand::json, QuotaListCommand::table, "there are no quotas");
    quotas.stream().flatMap(quota -> warning(quota).stream()).distinct().forEach(err()::println);
    return 0;
  }

  /** Empty for a quota that has just been removed. */
  static Optional<String> warning(Quota quota) {
    boolean set = quota.getProduceBytesPerSecond() > 0 || quota.getFetchBytesPerSecond() > 0;
    return set && !quota.getWarning().isEmpty()
        ? Optional.of("warning: " + quota.getWarning())
        : Optional.empty();
  }

  static JsonObject json(Quota quota) {
    long produce = quota.getProduceBytesPerSecond();
    long fetch = quota.getFetchBytesPerSecond();
    return new JsonObject()
        .putNonEmpty("user", quota.getUser())
        .put("isDefault", quota.getIsDefault())
        .putIf(produce > 0, "produceBytesPerSecond", produce)
        .putIf(fetch > 0, "fetchBytesPerSecond", fetch);
  }

  static String rate(long bytesPerSecond) {
    return bytesPerSecond == 0 ? "unset" : Amounts.rate(bytesPerSecond);
  }

  private static Table table(List<Quota> quotas) {
    Table table = new Table("USER", "PRODUCE", "FETCH");
    quotas.forEach(quota ->
        table.row(
            quota.getIsDefault() ? DEFAULT : quota.getUser(),
            rate(quota.getProduceBytesPerSecond()),
            rate(quota.getFetchBytesPerSecond())));
    return table;
  }
}
