package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.SchemaSelector;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.schema.RecordEncoder;
import io.minikafka.broker.schema.SchemaRegistry;
import io.minikafka.codec.Bytes;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the calls that use the schema registry share. Never blocks. */
final class SchemaCalls {
  private SchemaCalls() {}

  static Result<SchemaRegistry> registry(ControlPlane controls) {
    return controls.schemas().isPresent()
        ? Result.done(controls.schemas().get())
        : Result.refused(
            BrokerError.NO_REGISTRY,
            "this broker has no schema registry; set minikafka.schema-registry.url");
  }

  static Result<Integer> version(int version) {
    return version >= 0
        ? Result.done(version)
        : Result.refused(
            Refusal.invalid("version", "version is %d, must be 0 or more".formatted(version)));
  }

  static CompletableFuture<Result<RecordEncoder.Encoded>> encode(
      ControlPlane controls,
      RecordEncoder.Target target,
      SchemaSelector schema,
      List<String> json) {
    var selector =
        new RecordEncoder.Selector(
            schema.getSubject(),
            schema.getVersion(),
            schema.getMessageType(),
            Bytes.of(schema.getSameAs().toByteArray()));
    return version(schema.getVersion())
        .flatMap(_ -> registry(controls))
        .compose(it -> it.encoder().encode(target, selector, json));
  }
}
