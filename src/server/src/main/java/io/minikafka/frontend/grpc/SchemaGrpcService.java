package io.minikafka.frontend.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.minikafka.admin.v1.SchemaService;
import io.minikafka.admin.v1.SchemaServiceDeleteRequest;
import io.minikafka.admin.v1.SchemaServiceDeleteResponse;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigResponse;
import io.minikafka.admin.v1.SchemaServiceDescribeRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeResponse;
import io.minikafka.admin.v1.SchemaServiceEncodeRequest;
import io.minikafka.admin.v1.SchemaServiceEncodeResponse;
import io.minikafka.admin.v1.SchemaServiceListRequest;
import io.minikafka.admin.v1.SchemaServiceListResponse;
import io.minikafka.admin.v1.SchemaServiceListVersionsRequest;
import io.minikafka.admin.v1.SchemaServiceListVersionsResponse;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.SchemaServiceRegisterResponse;
import io.minikafka.admin.v1.SchemaServiceUpdateConfigRequest;
import io.minikafka.admin.v1.SchemaServiceUpdateConfigResponse;
import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyResponse;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.schema.RecordEncoder;
import io.minikafka.broker.schema.RegisteredSchema;
import io.minikafka.broker.schema.Subjects;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.call.GrpcRules;
import io.minikafka.frontend.grpc.convert.LogMessages;
import io.minikafka.frontend.grpc.convert.SchemaMessages;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.RegistryWrites;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.serde.Role;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Implements {@code minikafka.admin.v1.SchemaService}. Calls start on event loops. */
@GrpcService
public class SchemaGrpcService implements SchemaService {
  private final Calls calls;

  SchemaGrpcService(BrokerAccess broker) {
    this.calls = new Calls("SchemaService", broker);
  }

  @Override
  public Uni<SchemaServiceListResponse> list(SchemaServiceListRequest request) {
    return calls.withAccess(access ->
        calls.ask(
            (controls, _) ->
                SchemaCalls.registry(controls)
                    .compose(it -> it.subjects().list())
                    .thenApply(names -> names.map(all -> visible(all, access, controls))),
            Function.identity()));
  }

  static SchemaServiceListResponse visible(
      List<String> subjects, Access access, ControlPlane controls) {
    var response =
        SchemaServiceListResponse.newBuilder().setBuiltIn(controls.registry().isPresent());
    var index = controls.registry().flatMap(registry -> registry.visibility(SubjectAccess.ALL));
    for (String name : subjects) {
      String topic = Subjects.topicOf(name).orElse("");
      if (GrpcRules.seesSubject(controls, access, name)) {
        var subject = response.addSubjectsBuilder().setName(name).setTopic(topic);
        index
            .flatMap(all -> all.summary(name))
            .ifPresent(summary ->
                subject
                    .setVersion(summary.version())
                    .setType(summary.type().map(Enum::name).orElse(""))
                    .setCompatibility(summary.level().name()));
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
                .compose(it -> it.subjects().describe(request.getSubject(), request.getVersion()))
                .thenApply(
                    found -> found.map(one -> message(one, controls.registry().isPresent()))),
        Function.identity());
  }

  private static SchemaServiceDescribeResponse message(
      Subjects.Description description, boolean builtIn) {
    RegisteredSchema schema = description.schema();
    var message =
        SchemaServiceDescribeResponse.newBuilder()
            .setBuiltIn(builtIn)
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
                .addAllWarnings(encoded.warning().stream().toList())
                .addAllEncoded(
                    encoded.results().stream().map(UnsafeByteOperations::unsafeWrap).toList())
                .build());
  }

  @Override
  public Uni<SchemaServiceListVersionsResponse> listVersions(
      SchemaServiceListVersionsRequest request) {
    return builtIn((registry, who) ->
        RegistryCalls.VERSION_PAGES
            .name(request.getPageToken())
            .compose(after ->
                BuiltInRegistry.result(
                    registry.read(
                        who,
                        reads ->
                            RegistryCalls.listVersions(
                                reads, after, request.getIncludeSchemas())))));
  }

  @Override
  public Uni<SchemaServiceVerifyResponse> verify(SchemaServiceVerifyRequest request) {
    return write(
        request,
        (writes, _) -> SchemaMessages.outcome(writes.verify(SchemaMessages.verification(request))));
  }

  @Override
  public Uni<SchemaServiceRegisterResponse> register(SchemaServiceRegisterRequest request) {
    return write(request, RegistryCalls::register);
  }

  @Override
  public Uni<SchemaServiceDeleteResponse> delete(SchemaServiceDeleteRequest request) {
    return write(request, RegistryCalls::delete);
  }

  @Override
  public Uni<SchemaServiceDescribeConfigResponse> describeConfig(
      SchemaServiceDescribeConfigRequest request) {
    return builtIn((registry, who) ->
        BuiltInRegistry.result(
            registry.read(
                who, reads -> RegistryCalls.describeConfig(reads, request.getSubject()))));
  }

  @Override
  public Uni<SchemaServiceUpdateConfigResponse> updateConfig(
      SchemaServiceUpdateConfigRequest request) {
    return write(request, RegistryCalls::updateConfig);
  }

  private <Q extends Message, A> Uni<A> write(Q request, BiFunction<RegistryWrites, Q, A> call) {
    return builtIn((registry, who) ->
        BuiltInRegistry.result(
            registry.write(
                who, request.getSerializedSize(), writes -> call.apply(writes, request))));
  }

  private <A> Uni<A> builtIn(
      BiFunction<BuiltInRegistry, SubjectAccess, CompletableFuture<Result<A>>> call) {
    return calls.ask(
        (controls, caller) ->
            controls.registry().isPresent()
                ? call.apply(
                    controls.registry().get(),
                    controls.security().subjectAcls(controls.registry().get(), caller))
                : Result.<A>refusedFuture(BrokerError.NO_REGISTRY, BuiltInRegistry.OFF),
        Function.identity());
  }
}
