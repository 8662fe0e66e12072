package io.minikafka.cli.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.minikafka.admin.v1.GroupServiceDescribeConfigRequest;
import io.minikafka.admin.v1.GroupServiceDescribeConfigResponse;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceListRequest;
import io.minikafka.admin.v1.GroupServiceListResponse;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigResponse;
import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.minikafka.admin.v1.SchemaServiceListVersionsRequest;
import io.minikafka.admin.v1.SchemaServiceListVersionsResponse;
import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyResponse;
import io.minikafka.cli.FakeAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The broker responds only when the calls for all items are in flight, and counts them. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OverlappedCallsTest {
  private static final List<String> NAMES = IntStream.range(0, 8).mapToObj(i -> "n" + i).toList();

  private final List<Runnable> responses = new ArrayList<>();
  private int rounds;

  private synchronized <T> void respondWithOthers(StreamObserver<T> out, T response) {
    responses.add(() -> respond(out, response));
    if (responses.size() == NAMES.size()) {
      rounds++;
      responses.forEach(Runnable::run);
      responses.clear();
    }
  }

  private synchronized int rounds() {
    return rounds;
  }

  private static <T> void respond(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }

  private FakeAdmin groups() throws IOException {
    return new FakeAdmin(
        new GroupServiceGrpc.GroupServiceImplBase() {
          @Override
          public void list(
              GroupServiceListRequest request, StreamObserver<GroupServiceListResponse> out) {
            var response = GroupServiceListResponse.newBuilder();
            response.getConfiguredBuilder().addAllNames(NAMES);
            respond(out, response.build());
          }

          @Override
          public void describeConfig(
              GroupServiceDescribeConfigRequest request,
              StreamObserver<GroupServiceDescribeConfigResponse> out) {
            if (NAMES.contains(request.getGroup())) {
              respondWithOthers(out, GroupServiceDescribeConfigResponse.getDefaultInstance());
            } else {
              out.onError(Status.PERMISSION_DENIED.withDescription("denied").asException());
            }
          }
        });
  }

  private FakeAdmin registry() throws IOException {
    return new FakeAdmin(
        new SchemaServiceGrpc.SchemaServiceImplBase() {
          @Override
          public void listVersions(
              SchemaServiceListVersionsRequest request,
              StreamObserver<SchemaServiceListVersionsResponse> out) {
            var response = SchemaServiceListVersionsResponse.newBuilder();
            NAMES.forEach(name -> response.addVersionsBuilder().setSubject(name).setVersion(3));
            respond(out, response.build());
          }

          @Override
          public void describeConfig(
              SchemaServiceDescribeConfigRequest request,
              StreamObserver<SchemaServiceDescribeConfigResponse> out) {
            var response = SchemaServiceDescribeConfigResponse.getDefaultInstance();
            if (request.getSubject().isEmpty()) {
              respond(out, response);
            } else {
              respondWithOthers(out, response);
            }
          }

          @Override
          public void verify(
              SchemaServiceVerifyRequest request, StreamObserver<SchemaServiceVerifyResponse> out) {
            var response = SchemaServiceVerifyResponse.newBuilder().setLatestVersion(3);
            response.getRegisteredBuilder().setVersion(3);
            respondWithOthers(out, response.build());
          }
        });
  }

  private static Plan plan(Section section, List<String> items) throws IOException {
    for (String item : items) {
      section.parse(YamlValue.documents("file", item).getFirst());
    }
    var plan = new Plan(new PruneOptions(), false);
    section.plan(plan);
    return plan;
  }

  @Test
  void groupsShareTheirRoundTripAndKeepTheirErrors() throws IOException {
    try (FakeAdmin broker = groups()) {
      var section = new GroupSection(broker.option());
      assertEquals(List.of(), section.export(_ -> {}));
      assertEquals(1, rounds());

      List<String> items = new ArrayList<>(List.of("{name: secret}"));
      NAMES.forEach(name -> items.add("{name: %s}".formatted(name)));
      Plan plan = plan(section, items);

      assertEquals(2, rounds());
      assertEquals(1, plan.errors().size());
      assertTrue(plan.errors().getFirst().matches("file.*denied"), plan.errors()::toString);
    }
  }

  @Test
  void subjectsShareTheirRoundTrips() throws IOException {
    try (FakeAdmin broker = registry()) {
      var section = new SchemaSection(broker.option(), Path.of(""));
      assertEquals(NAMES.size(), section.export(_ -> {}).size());
      assertEquals(1, rounds());

      List<String> items = new ArrayList<>();
      for (String name : NAMES) {
        String references = name.equals("n0") ? "" : "{name: r, subject: n0}";
        items.add(
            "{subject: %s, type: AVRO, schema: '\"int\"', references: [%s]}"
                .formatted(name, references));
      }
      Plan plan = plan(section, items);

      assertEquals(3, rounds(), "one more for the levels, and one for the schemas");
      assertEquals(List.of(), plan.errors());
      assertEquals(List.of(), plan.steps());
    }
  }

  @Test
  void theSectionsAfterTheFirstAreExportedTogether() throws IOException {
    var together = new Phaser(NAMES.size() - 1);
    Map<String, Section> sections = new LinkedHashMap<>();
    for (String name : NAMES) {
      sections.put(
          name,
          new Section() {
            @Override
            public void parse(YamlValue item) {}

            @Override
            public void plan(Plan plan) {}

            @Override
            public List<Map<String, Object>> export(Consumer<String> warnings) {
              if (!name.equals(NAMES.getFirst())) {
                together.arriveAndAwaitAdvance();
              }
              return List.of(Map.of("name", name));
            }
          });
    }

    var exported = ExportCommand.export(sections, _ -> {});

    assertEquals(NAMES, List.copyOf(exported.keySet()));
    exported.forEach((name, items) -> assertEquals(List.of(Map.of("name", name)), items));
  }
}
