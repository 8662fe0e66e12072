package io.minikafka.cli.produce;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.client.ProducerRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Asks the broker whether a record should have been encoded with a schema. */
final class SchemaWarning {
  private static final int TIMEOUT_S = 5;

  /** Enough to tell whether a key or value begins with a schema id. */
  private static final int PREFIX_BYTES = 32;

  private SchemaWarning() {}

  static void print(ProducerRecord record, AdminOption admin, PrintWriter err) {
    var request =
        RecordServiceProduceRequest.newBuilder().setTopic(record.topic()).setValidateOnly(true);
    var probe = request.getRecordBuilder();
    prefix(record.key()).ifPresent(probe::setKey);
    prefix(record.value()).ifPresent(probe::setValue);
    record.headers().stream()
        .filter(header -> header.key().endsWith("_schema_id"))
        .forEach(
            header -> probe.addHeadersBuilder().setKey(header.key()).setValue(ByteString.EMPTY));
    try {
      admin
          .records(
              stub -> stub.withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS).produce(request.build()))
          .getWarningsList()
          .forEach(
              text -> err.println("warning: " + text + "; see --value-schema and --key-schema"));
    } catch (IOException _) {
      // Producing needs only the data port, and must work where the HTTP port is closed.
    }
  }

  private static Optional<ByteString> prefix(Optional<byte[]> field) {
    return field.map(bytes -> ByteString.copyFrom(bytes, 0, Math.min(bytes.length, PREFIX_BYTES)));
  }
}
