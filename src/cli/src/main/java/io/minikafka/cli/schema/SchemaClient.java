package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaConfig;
import io.minikafka.admin.v1.SchemaIncompatibility;
import io.minikafka.admin.v1.SchemaServiceDeleteRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigResponse;
import io.minikafka.admin.v1.SchemaServiceListVersionsRequest;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.SchemaServiceRegisterResponse;
import io.minikafka.admin.v1.SchemaServiceUpdateConfigRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyResponse;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.command.AdminOption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The calls of SchemaService that several commands make. */
public record SchemaClient(AdminOption admin) {
  private static final int MAX_REQUEST_BYTES = 256 << 10;

  /** All pages, including soft-deleted versions. */
  public List<SchemaVersion> versions(boolean withSchemas) throws IOException {
    List<SchemaVersion> all = new ArrayList<>();
    var request = SchemaServiceListVersionsRequest.newBuilder().setIncludeSchemas(withSchemas);
    do {
      var page = admin.schemas(stub -> stub.listVersions(request.build()));
      all.addAll(page.getVersionsList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return all;
  }

  /** Empty if the assumed versions do not fit one request. Only the registration can then tell. */
  public Optional<SchemaServiceVerifyResponse> verify(SchemaServiceVerifyRequest request)
      throws IOException {
    return request.getAssumedCount() > 0 && request.getSerializedSize() > MAX_REQUEST_BYTES
        ? Optional.empty()
        : Optional.of(admin.schemas(stub -> stub.verify(request)));
  }

  public SchemaServiceRegisterResponse register(SchemaServiceRegisterRequest.Builder request)
      throws IOException {
    return admin.schemas(stub -> stub.register(request.build()));
  }

  public List<Integer> delete(SchemaServiceDeleteRequest.Builder request) throws IOException {
    return admin.schemas(stub -> stub.delete(request.build())).getVersionsList();
  }

  /** The empty subject stands for the registry. */
  public SchemaServiceDescribeConfigResponse config(String subject) throws IOException {
    var request = SchemaServiceDescribeConfigRequest.newBuilder().setSubject(subject).build();
    return admin.schemas(stub -> stub.describeConfig(request));
  }

  public void update(SchemaServiceUpdateConfigRequest.Builder request) throws IOException {
    admin.schemas(stub -> stub.updateConfig(request.build()));
  }

  /** An empty level returns the subject to the default. */
  public static SchemaServiceUpdateConfigRequest.Builder levelChange(String subject, String level) {
    var request = SchemaServiceUpdateConfigRequest.newBuilder().setSubject(subject);
    return level.isEmpty()
        ? request.addReset("compatibility")
        : request.setSet(SchemaConfig.newBuilder().setCompatibility(level));
  }

  public static String line(SchemaIncompatibility found) {
    return (found.getPath().isEmpty() ? "" : found.getPath() + ": ") + found.getReason();
  }
}
