package io.minikafka.cli.transaction;

import io.minikafka.admin.v1.Transaction;
import io.minikafka.admin.v1.TransactionServiceListRequest;
import io.minikafka.cli.command.AdminCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    description = "List transactional ids.",
    footer = {
      "",
      "Examples:",
      "  minikafka transaction list",
      "  minikafka transaction list --open --output json"
    })
final class TransactionListCommand extends AdminCommand {
  @Option(names = "--open", description = "Only ids with an open transaction.")
  boolean open;

  @Override
  public Integer call() throws IOException {
    List<Transaction> all = new ArrayList<>();
    var request = TransactionServiceListRequest.newBuilder().setOpenOnly(open).setPageSize(1_000);
    do {
      var page = admin.transactions(stub -> stub.list(request.build()));
      all.addAll(page.getTransactionsList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    printList(
        all,
        TransactionOutput::json,
        TransactionOutput::table,
        open ? "no transaction is open" : "there are no transactional ids");
    return 0;
  }
}
