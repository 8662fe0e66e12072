package io.minikafka.frontend.kafka.transaction;

import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;

/** Registers the transaction APIs. */
public final class TransactionApis {
  private TransactionApis() {}

  public static void register(ApiTable table, KafkaBroker broker) {
    var producers = new ProducerHandler(broker);
    var admin = new TransactionAdminHandler(broker);
    // Later versions are sent only between brokers.
    table.add(AddPartitionsToTxnRequestData::new, 0, 3, producers::addPartitions);
    table.add(AddOffsetsToTxnRequestData::new, 0, 4, producers::addOffsets);
    table.add(EndTxnRequestData::new, 0, 5, producers::end);
    table.add(TxnOffsetCommitRequestData::new, 0, 6, new TxnOffsetCommitHandler(broker));
    table.add(ListTransactionsRequestData::new, 0, 2, admin::list);
    table.add(DescribeTransactionsRequestData::new, 0, 0, admin::describe);
  }
}
