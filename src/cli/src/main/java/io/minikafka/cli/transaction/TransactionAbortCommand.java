package io.minikafka.cli.transaction;

import io.minikafka.admin.v1.Transaction;
import io.minikafka.admin.v1.TransactionServiceAbortRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.text.Printable;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "abort",
    description = "Abort an ongoing transaction, so that consumers can continue.",
    footer = {
      "",
      "Its records and offsets are discarded, and its producer's commit fails.",
      "",
      "Examples:",
      "  minikafka transaction abort payments-1",
      "  minikafka transaction abort payments-1 --yes"
    })
final class TransactionAbortCommand extends ChangeCommand {
  @Parameters(paramLabel = "ID", description = "Transactional id.")
  String id = "";

  @Mixin ConsentOption consent;

  @Override
  public Integer call() throws IOException {
    var request = TransactionServiceAbortRequest.newBuilder().setTransactionalId(id);
    Transaction open =
        admin
            .transactions(stub -> stub.abort(request.setValidateOnly(true).build()))
            .getTransaction();
    String what =
        "transaction %s, open for %s s"
            .formatted(Printable.of(id), Formats.seconds(open.getDuration()));
    if (!dryRun) {
      if (!consent.isGiven(spec, "abort " + what)) {
        return 1;
      }
      // The producer may have begun another transaction during the prompt.
      request.setValidateOnly(false).setStartedAt(open.getStartedAt());
      admin.transactions(stub -> stub.abort(request.build()));
    }
    printResult(
        new JsonObject()
            .put("transactionalId", id)
            .put("startedAt", open.getStartedAt())
            .put("dryRun", dryRun),
        (dryRun ? "would abort " : "aborted ") + what);
    return 0;
  }
}
