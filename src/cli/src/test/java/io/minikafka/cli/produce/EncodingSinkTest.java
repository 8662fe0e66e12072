package io.minikafka.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.minikafka.admin.v1.SchemaServiceEncodeRequest;
import io.minikafka.admin.v1.SchemaServiceEncodeResponse;
import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.minikafka.cli.FakeAdmin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncodingSinkTest {
  private static final int RECORDS = 2_000;

  private final List<String> sent = new ArrayList<>();
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger latestVersion = new AtomicInteger();
  private volatile int maxResults = Integer.MAX_VALUE;

  /** Runs before each call, with its number. Returns whether the call is served. */
  private volatile IntPredicate admits = _ -> true;

  /** Prefixes each input with the version. Every lookup of the latest finds a new one. */
  private FakeAdmin broker() throws IOException {
    return new FakeAdmin(
        new SchemaServiceGrpc.SchemaServiceImplBase() {
          @Override
          public void encode(
              SchemaServiceEncodeRequest request, StreamObserver<SchemaServiceEncodeResponse> out) {
            if (!admits.test(calls.incrementAndGet())) {
              out.onError(Status.RESOURCE_EXHAUSTED.asException());
              return;
            }
            int given = request.getSchema().getVersion();
            int version = given == 0 ? latestVersion.incrementAndGet() : given;
            var response = SchemaServiceEncodeResponse.newBuilder().setVersion(version);
            request.getJsonList().stream()
                .limit(maxResults)
                .takeWhile(json -> !json.equals("bad"))
                .forEach(json -> response.addEncoded(ByteString.copyFromUtf8(version + json)));
            if (response.getEncodedCount() == 0) {
              out.onError(Status.INVALID_ARGUMENT.withDescription("does not fit").asException());
              return;
            }
            out.onNext(response.build());
            out.onCompleted();
          }
        });
  }

  private static String value(int number) {
    return ":" + number + " ".repeat(1_000);
  }

  private static List<String> encoded(int count) {
    return IntStream.range(0, count).mapToObj(number -> 1 + value(number)).toList();
  }

  /** Every third record has a key, which is also encoded. */
  private void produce(FakeAdmin broker, int badNumber) throws IOException {
    var schemas = new SchemaOptions();
    schemas.value = "latest";
    schemas.key = "7";
    var admin = broker.option();
    RecordSink sink =
        new EncodingSink(
            "t",
            schemas,
            admin,
            record -> {
              String key = record.key().map(bytes -> new String(bytes, UTF_8)).orElse("none");
              assertEquals(sent.size() % 3 == 0 ? "7:" + sent.size() : "none", key);
              sent.add(new String(record.value().orElseThrow(), UTF_8));
            });
    try (var _ = admin.keepConnections()) {
      try {
        for (int i = 0; i < RECORDS; i++) {
          byte[] key = i % 3 == 0 ? (":" + i).getBytes(UTF_8) : null;
          sink.accept(
              LineRecords.of("t", key, (i == badNumber ? "bad" : value(i)).getBytes(UTF_8)));
        }
      } finally {
        sink.flush();
      }
    }
  }

  @Test
  void callsOverlapOnceTheVersionsAreKnown() throws Exception {
    var overlapping = new CountDownLatch(8);
    admits = call -> call <= 2 || arriveAndAwait(overlapping);
    try (FakeAdmin broker = broker()) {
      produce(broker, -1);
      assertEquals(1, broker.connections());
    }
    assertEquals(encoded(RECORDS), sent);
  }

  private static boolean arriveAndAwait(CountDownLatch others) {
    others.countDown();
    try {
      return others.await(20, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 48, 700, RECORDS - 1})
  void exactlyTheRecordsBeforeAMismatchAreSent(int badNumber) throws Exception {
    try (FakeAdmin broker = broker()) {
      var error = assertThrows(IOException.class, () -> produce(broker, badNumber));
      assertEquals("record " + (badNumber + 1) + ": does not fit", error.getMessage());
    }
    assertEquals(encoded(badNumber), sent);
  }

  @Test
  void shortResponsesAndARefusedEarlyCallLoseNothing() throws Exception {
    maxResults = 30;
    // The first batch takes one call for its keys and two for its values.
    admits = call -> call != 4;
    try (FakeAdmin broker = broker()) {
      produce(broker, -1);
    }
    assertEquals(encoded(RECORDS), sent);
  }
}
