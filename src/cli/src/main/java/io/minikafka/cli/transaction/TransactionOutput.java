package io.minikafka.cli.transaction;

import io.minikafka.admin.v1.Transaction;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.util.List;
import java.util.Locale;

/** Transactions as a table and as JSON. */
final class TransactionOutput {
  private TransactionOutput() {}

  static JsonObject json(Transaction one) {
    return new JsonObject()
        .put("transactionalId", one.getTransactionalId())
        .put("state", state(one))
        .put("producerId", one.getProducerId())
        .put("producerEpoch", one.getProducerEpoch())
        .put("timeoutSeconds", one.getTimeout())
        .putIf(one.hasStartedAt(), "startedAt", one.getStartedAt())
        .putIf(one.hasDuration(), "durationSeconds", one.getDuration());
  }

  static Table table(List<Transaction> transactions) {
    Table table = new Table("ID", "STATE", "PRODUCER", "EPOCH", "OPEN-SECONDS", "TIMEOUT-SECONDS");
    for (Transaction one : transactions) {
      table.row(
          one.getTransactionalId(),
          state(one),
          one.getProducerId(),
          one.getProducerEpoch(),
          Formats.orDash(one.hasDuration(), Formats.seconds(one.getDuration())),
          Formats.seconds(one.getTimeout()));
    }
    return table;
  }

  private static String state(Transaction one) {
    return one.getState().name().replace("TRANSACTION_STATE_", "").toLowerCase(Locale.ROOT);
  }
}
