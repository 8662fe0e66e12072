package io.minikafka.cli.transaction;

import io.minikafka.admin.v1.TransactionServiceDescribeRequest;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "describe",
    description = "Show a transaction with its partitions and groups.",
    footer = {
      "",
      "Examples:",
      "  minikafka transaction describe payments-1",
      "  minikafka transaction describe payments-1 --output json"
    })
final class TransactionDescribeCommand extends AdminCommand {
  @Parameters(paramLabel = "ID", description = "Transactional id.")
  String id = "";

  @Override
  public Integer call() throws IOException {
    var request = TransactionServiceDescribeRequest.newBuilder().setTransactionalId(id).build();
    var found = admin.transactions(stub -> stub.describe(request));
    if (output.isJson()) {
      TransactionOutput.json(found.getTransaction())
          .put(
              "partitions",
              found.getPartitionsList(),
              one -> JsonObject.of(one.getTopic(), one.getPartition()))
          .put("groups", found.getGroupsList())
          .print();
    } else {
      TransactionOutput.table(List.of(found.getTransaction())).print(out());
      found
          .getPartitionsList()
          .forEach(one -> out().println("writes to " + one.getTopic() + "-" + one.getPartition()));
      found
          .getGroupsList()
          .forEach(group -> out().println("holds offsets of group " + Printable.of(group)));
    }
    return 0;
  }
}
