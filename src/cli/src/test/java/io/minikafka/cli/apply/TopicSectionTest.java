package io.minikafka.cli.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.stub.StreamObserver;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.SettingSource;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.admin.v1.TopicServiceListResponse;
import io.minikafka.cli.FakeAdmin;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicSectionTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  private final AtomicInteger describes = new AtomicInteger();

  /** A broker of an earlier release lists no overrides. */
  private FakeAdmin broker(boolean listsOverrides) throws IOException {
    return new FakeAdmin(
        new TopicServiceGrpc.TopicServiceImplBase() {
          @Override
          public void list(
              TopicServiceListRequest request, StreamObserver<TopicServiceListResponse> out) {
            var response = TopicServiceListResponse.newBuilder();
            for (String name : NAMES) {
              var topic = response.addTopicsBuilder().setName(name).setPartitionCount(1);
              if (listsOverrides && request.getIncludeOverrides()) {
                topic.getOverridesBuilder().putSettings("retention.ms", "1000");
              }
            }
            out.onNext(response.build());
            out.onCompleted();
          }

          @Override
          public void describe(
              TopicServiceDescribeRequest request,
              StreamObserver<TopicServiceDescribeResponse> out) {
            describes.incrementAndGet();
            var setting =
                Setting.newBuilder()
                    .setKey("retention.ms")
                    .setValue("1000")
                    .setSource(SettingSource.SETTING_SOURCE_TOPIC);
            out.onNext(TopicServiceDescribeResponse.newBuilder().addSettings(setting).build());
            out.onCompleted();
          }
        });
  }

  private static TopicSection section(FakeAdmin broker) {
    return new TopicSection(broker.option(), new GroupSection(broker.option()));
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 3"})
  void exportDescribesOnlyTopicsWithoutListedOverrides(boolean listed, int calls) throws Exception {
    try (FakeAdmin broker = broker(listed)) {
      assertEquals(
          NAMES.stream()
              .map(name ->
                  Map.of("name", name, "partitions", 1, "config", Map.of("retention.ms", "1s")))
              .toList(),
          section(broker).export(_ -> {}));
    }
    assertEquals(calls, describes.get());
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 3"})
  void unchangedTopicsAreNotDescribed(boolean listed, int calls) throws Exception {
    try (FakeAdmin broker = broker(listed)) {
      var section = section(broker);
      for (String name : NAMES) {
        String item = "{name: %s, config: {retention.ms: 1s}}".formatted(name);
        section.parse(YamlValue.documents("file", item).getFirst());
      }
      section.plan(new Plan(new PruneOptions(), false));
    }
    assertEquals(calls, describes.get());
  }
}
