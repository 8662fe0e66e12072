package io.minikafka.frontend.grpc;

import com.google.protobuf.UnsafeByteOperations;
import io.minikafka.admin.v1.SchemaService;
import io.minikafka.admin.v1.SchemaServiceDescribeRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeResponse;
import io.minikafka.admin.v1.SchemaServiceEncodeRequest;
import io.minikafka.admin.v1.SchemaServiceEncodeResponse;
import io.minikafka.admin.v1.SchemaServiceListRequest;
import io.minikafka.admin.v1.SchemaServiceListResponse;
import io.minikafka.broker.schema.RecordEncoder;
import io.minikafka.broker.schema.RegisteredSchema;
import io.minikafka.broker.schema.Subjects;
import io.minikafka.frontend.grpc.convert.LogMessages;
import io.minikafka.security.Access;
import io.minikafka.serde.Role;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.util.List;

/** Implements {@code minikafka.admin.v1.SchemaService}. Calls start on event loops. */
@GrpcService
public class SchemaGrpcService implements SchemaService {
  private final Calls calls;

  SchemaGrpcService(BrokerAccess broker) {
    this.calls = new Calls("SchemaService", broker);
  }

  @Override
  public Uni<SchemaServiceListResponse> list(SchemaServiceListRequest request) {
    return calls.withAccess(
        access ->
            calls.ask(
                (controls, _) -> SchemaCalls.registry(controls).compose(it -> it.subjects().list()),
                (List<String> subjects) -> visible(subjects, access)));
  }

  static SchemaServiceListResponse visible(List<String> subjects, Access access) {
    var response = SchemaServiceListResponse.newBuilder();
    for (String name : subjects) {
      String topic = Subjects.topicOf(name).orElse("");
      if (SchemaCalls.sees(access, name)) {
        response.addSubjectsBuilder().setName(name).setTopic(topic);
      }
    }
    return response.build();
  }

  @Override
  public Uni<SchemaServiceDescribeResponse> describe(SchemaServiceDescribeRequest request) {
    return calls.ask(
        (controls, _) ->
            SchemaCalls.version(request.getVersion())
                .flatMap(_ -> SchemaCalls.registry(controls))
                .compose(it -> it.subjects().describe(request.getSubject(), request.getVersion())),
        SchemaGrpcService::message);
  }

  private static SchemaServiceDescribeResponse message(Subjects.Description description) {
    RegisteredSchema schema = description.schema();
    var message =
        SchemaServiceDescribeResponse.newBuilder()
            .setVersion(schema.version())
            .setId(schema.id())
            .setType(schema.type())
            .setText(schema.text())
            .addAllVersions(description.versions())
            .setCompatibility(description.compatibility())
            .addAllMessageTypes(description.messageTypes());
    message
        .getSubjectBuilder()
        .setName(schema.subject())
        .setTopic(Subjects.topicOf(schema.subject()).orElse(""));
    for (RegisteredSchema.Reference reference : schema.references()) {
      message
          .addReferencesBuilder()
          .setName(reference.name())
          .setSubject(reference.subject())
          .setVersion(reference.version());
    }
    return message.build();
  }

  @Override
  public Uni<SchemaServiceEncodeResponse> encode(SchemaServiceEncodeRequest request) {
    Role role = request.getKey() ? Role.KEY : Role.VALUE;
    var target =
        new RecordEncoder.Target(
            request.getTopic(),
            role,
            request.getHeadersList().stream().map(LogMessages::header).toList());
    return calls.ask(
        (controls, caller) ->
            SchemaCalls.encode(
                controls,
                caller,
                target,
                request.getSchema(),
                request.getJsonList(),
                request.getOriginalsList()),
        field -> field.replaceFirst("^version$", "schema.version").replaceFirst(".*_json", "json"),
        (RecordEncoder.Encoded encoded) ->
            SchemaServiceEncodeResponse.newBuilder()
                .setSchema(encoded.schema())
                .setVersion(encoded.version())
                .setEdited(request.getOriginalsCount() > 0)
                .addAllWarnings(encoded.warning().stream().toList())
                .addAllEncoded(
                    encoded.results().stream().map(UnsafeByteOperations::unsafeWrap).toList())
                .build());
  }
}
