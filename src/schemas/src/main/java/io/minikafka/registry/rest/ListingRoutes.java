package io.minikafka.registry.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.registry.RegistryException;
import io.minikafka.registry.RegistryReads;
import io.minikafka.registry.Scope;
import io.minikafka.registry.StoredSchema;
import io.minikafka.registry.SubjectVersion;
import org.jspecify.annotations.Nullable;

/** The routes that return arrays. */
final class ListingRoutes {
  private ListingRoutes() {}

  static RestResponse subjects(RestRequest request, RegistryReads reads) {
    return RestResponse.names(
        request.page(reads.subjects(request.subject("subjectPrefix"), "", request.scope())));
  }

  static RestResponse versions(RestRequest request, RegistryReads reads) {
    int deletedSign = request.flag("deletedAsNegative") ? -1 : 1;
    return RestResponse.numbers(
        request
            .page(reads.versions(request.subject(1), request.scope()).stream())
            .map(one -> one.version() * (one.deleted() ? deletedSign : 1)));
  }

  static RestResponse referencedBy(RestRequest request, RegistryReads reads) {
    return RestResponse.numbers(
        request.page(
            reads.referencedBy(request.subject(1), request.version(3), request.scope()).stream()));
  }

  static RestResponse schemas(RestRequest request, RegistryReads reads) {
    return RestResponse.array(
        request.page(
            reads.allVersions(
                request.subject("subjectPrefix"), request.scope(), request.flag("latestOnly"))),
        one -> withText(one, reads));
  }

  /** Null if the version was deleted during the listing. */
  private static @Nullable JsonNode withText(SubjectVersion version, RegistryReads reads) {
    try {
      StoredSchema stored = reads.version(version.subject(), version.version(), Scope.ALL);
      return SchemaJson.of(stored, stored.schema().text());
    } catch (RegistryException e) {
      if (e.error().httpStatus() == 404) {
        return null;
      }
      throw e;
    }
  }

  static RestResponse subjectsOfId(RestRequest request, RegistryReads reads) {
    return RestResponse.names(
        request.page(
            reads.usesOf(request.id(), request.scope()).stream()
                .map(SubjectVersion::subject)
                .distinct()));
  }

  static RestResponse versionsOfId(RestRequest request, RegistryReads reads) {
    return RestResponse.array(
        request.page(reads.usesOf(request.id(), request.scope()).stream()),
        use -> RestResponse.object().put("subject", use.subject()).put("version", use.version()));
  }

  static RestResponse idsOfGuid(RestRequest request, RegistryReads reads) {
    return RestResponse.array(
        reads.idsOf(request.guid()).stream(),
        id -> RestResponse.object().put("context", ".").put("id", id));
  }
}
