package io.minikafka.frontend.grpc;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.SchemaSelector;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.schema.RecordEncoder;
import io.minikafka.broker.schema.SchemaCache;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.grpc.call.GrpcRules;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the calls that use the schema registry share. Never blocks. */
final class SchemaCalls {
  private SchemaCalls() {}

  static Result<SchemaCache> registry(ControlPlane controls) {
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
      Caller caller,
      RecordEncoder.Target target,
      SchemaSelector schema,
      List<String> json,
      List<ByteString> originals) {
    if (!originals.isEmpty() && originals.size() != json.size()) {
      return Result.refusedFuture(
          Refusal.invalid("originals", "originals needs one entry for each JSON value, or none"));
    }
    List<Bytes> stored = originals.stream().map(bytes -> Bytes.of(bytes.toByteArray())).toList();
    Access access = controls.security().access(caller);
    var selector =
        new RecordEncoder.Selector(
            schema.getSubject(),
            schema.getVersion(),
            schema.getMessageType(),
            Bytes.of(schema.getSameAs().toByteArray()),
            subject -> GrpcRules.seesSubject(controls, access, subject));
    return version(schema.getVersion())
        .flatMap(_ -> registry(controls))
        .compose(it -> it.encoder().encode(target, selector, json, stored));
  }
}
