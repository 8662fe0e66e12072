package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.SchemaConfig;
import io.minikafka.admin.v1.SchemaServiceDeleteRequest;
import io.minikafka.admin.v1.SchemaServiceDeleteResponse;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigResponse;
import io.minikafka.admin.v1.SchemaServiceListVersionsResponse;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.SchemaServiceRegisterResponse;
import io.minikafka.admin.v1.SchemaServiceUpdateConfigRequest;
import io.minikafka.admin.v1.SchemaServiceUpdateConfigResponse;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.frontend.grpc.convert.PageToken;
import io.minikafka.frontend.grpc.convert.SchemaMessages;
import io.minikafka.registry.RegistryError;
import io.minikafka.registry.RegistryReads;
import io.minikafka.registry.RegistryWrites;
import io.minikafka.registry.Scope;
import io.minikafka.registry.StoredSchema;
import io.minikafka.registry.SubjectVersion;
import io.minikafka.result.Echo;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The calls of SchemaService that only the built-in registry serves. They run on its threads. */
final class RegistryCalls {
  static final PageToken VERSION_PAGES = PageToken.of("SchemaService.ListVersions");

  /** The last version of a page may exceed it. */
  private static final int PAGE_BYTES = 128 << 10;

  private RegistryCalls() {}

  /**
   * @param after VERSION/SUBJECT of the previous page's end; empty for the first page
   */
  static SchemaServiceListVersionsResponse listVersions(
      RegistryReads reads, String after, boolean withSchemas) {
    String lastSubject = after.substring(after.indexOf('/') + 1);
    int lastVersion =
        after.matches("(?s)[0-9]{1,9}/.*")
            ? Integer.parseInt(after.split("/", 2)[0])
            : Integer.MAX_VALUE;
    var subjects =
        Stream.concat(
                reads.subjects(lastSubject, "", Scope.ALL).limit(1).filter(lastSubject::equals),
                reads.subjects("", lastSubject, Scope.ALL))
            .iterator();
    var page = SchemaServiceListVersionsResponse.newBuilder();
    int bytes = 0;
    while (subjects.hasNext()) {
      for (SubjectVersion one : reads.versions(subjects.next(), Scope.ALL)) {
        if (!one.subject().equals(lastSubject) || one.version() > lastVersion) {
          SchemaVersion message =
              (withSchemas ? withSchema(reads, one) : SchemaMessages.version(one)).build();
          page.addVersions(message);
          bytes += message.getSerializedSize();
          if (bytes > PAGE_BYTES) {
            return page.setNextPageToken(VERSION_PAGES.after(one.version() + "/" + one.subject()))
                .build();
          }
        }
      }
    }
    return page.build();
  }

  private static SchemaVersion.Builder withSchema(RegistryReads reads, SubjectVersion one) {
    StoredSchema stored = reads.version(one.subject(), one.version(), Scope.ALL);
    return SchemaMessages.version(stored).setSchema(SchemaMessages.definition(stored.schema()));
  }

  static SchemaServiceRegisterResponse register(
      RegistryWrites writes, SchemaServiceRegisterRequest request) {
    var done =
        writes
            .dryRun(request.getValidateOnly())
            .register(
                request.getSubject(),
                SchemaMessages.schema(request.getSchema()),
                request.getNormalize(),
                request.getId(),
                request.getVersion(),
                request.getGuid());
    return SchemaServiceRegisterResponse.newBuilder()
        .setRegistered(SchemaMessages.version(done.stored()))
        .setCreated(done.created())
        .build();
  }

  static SchemaServiceDeleteResponse delete(
      RegistryWrites writes, SchemaServiceDeleteRequest request) {
    if (request.getVersion() < 0) {
      throw RegistryError.INVALID_VERSION.exception(
          "version is %d, must be 0 or more".formatted(request.getVersion()));
    }
    writes.dryRun(request.getValidateOnly());
    return SchemaServiceDeleteResponse.newBuilder()
        .addAllVersions(
            request.getVersion() == 0
                ? writes.deleteSubject(
                    request.getSubject(), request.getPermanent(), request.getExpectedVersionsList())
                : List.of(
                    writes.deleteVersion(
                        request.getSubject(), request.getVersion(), request.getPermanent())))
        .build();
  }

  static SchemaServiceDescribeConfigResponse describeConfig(RegistryReads reads, String subject) {
    return SchemaServiceDescribeConfigResponse.newBuilder()
        .setEffective(
            SchemaMessages.settings(
                Optional.of(reads.config(subject)), Optional.of(reads.mode(subject))))
        .setOwn(SchemaMessages.settings(reads.ownConfig(subject), reads.ownMode(subject)))
        .build();
  }

  static SchemaServiceUpdateConfigResponse updateConfig(
      RegistryWrites writes, SchemaServiceUpdateConfigRequest request) {
    var own = writes.ownSettings(request.getSubject(), SchemaMessages::settings);
    for (String name : request.getResetList()) {
      var field = SchemaConfig.getDescriptor().findFieldByName(name);
      if (field == null || request.getSet().hasField(field)) {
        throw RegistryError.MALFORMED_REQUEST.exception(
            "cannot reset '%s'; name compatibility, mode, normalize or validate_new_schemas, and do not set it too"
                .formatted(Echo.of(name)));
      }
      own.clearField(field);
    }
    SchemaConfig wanted = own.mergeFrom(request.getSet()).build();
    writes
        .dryRun(request.getValidateOnly())
        .replaceSettings(
            request.getSubject(),
            SchemaMessages.config(wanted),
            SchemaMessages.mode(wanted),
            request.getForce());
    return SchemaServiceUpdateConfigResponse.getDefaultInstance();
  }
}
