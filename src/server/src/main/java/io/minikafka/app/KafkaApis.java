package io.minikafka.app;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.admin.AdminApis;
import io.minikafka.frontend.kafka.data.DataApis;
import io.minikafka.frontend.kafka.group.GroupApis;
import io.minikafka.frontend.kafka.security.AclHandler;
import io.minikafka.frontend.kafka.security.ClientQuotasHandler;
import io.minikafka.frontend.kafka.security.ScramCredentialsHandler;
import io.minikafka.frontend.kafka.share.ShareApis;
import io.minikafka.frontend.kafka.transaction.TransactionApis;

/** Collects the handlers of the Kafka protocol. Loaded when the first Kafka client connects. */
final class KafkaApis {
  private KafkaApis() {}

  static ApiTable table(KafkaBroker broker, BrokerSettings settings) {
    ApiTable table = new ApiTable(broker);
    AdminApis.register(table, broker, KafkaConfigs.of(settings));
    DataApis.register(table, broker);
    GroupApis.register(table, broker);
    ShareApis.register(table, broker);
    TransactionApis.register(table, broker);
    ScramCredentialsHandler.register(table, broker);
    AclHandler.register(table, broker);
    ClientQuotasHandler.register(table, broker);
    return table;
  }
}
