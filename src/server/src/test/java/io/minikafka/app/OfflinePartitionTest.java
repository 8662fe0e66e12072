package io.minikafka.app;

import static io.minikafka.caller.Caller.BROKER;
import static io.minikafka.protocol.ErrorCode.INTERNAL_ERROR;
import static io.minikafka.protocol.ErrorCode.NONE;
import static io.minikafka.protocol.ErrorCode.STORAGE_FAILED;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Gauge;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.append.Destinations;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.broker.logs.Tail;
import io.minikafka.broker.logs.TailStart;
import io.minikafka.broker.offsets.OffsetPlan;
import io.minikafka.broker.offsets.ResetTarget;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.caller.Caller;
import io.minikafka.partition.Durability;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.ListOffsets;
import io.minikafka.protocol.Metadata;
import io.minikafka.protocol.OffsetCommit;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every API reports the storage failure of an offline partition. Each partition has 3 records. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Extended
class OfflinePartitionTest {
  private static final int HEALTHY = 0;
  private static final int UNREADABLE = 1;
  private static final int READ_ONLY = 2;
  private static final String CAUSE = "Input/output error";

  private final EngineBench bench = new EngineBench();
  private Engine engine;
  private UUID topic;

  @BeforeAll
  void restartOnFailedStorage(@TempDir Path data) throws Exception {
    try (EngineBench first = new EngineBench()) {
      engine = first.started(TestSettings.of(data));
      first.createTopic(engine, "t", 3);
      topic = call(Metadata.V1, new Metadata.Request(List.of("t"))).topics().getFirst().id();
      for (int i = 0; i < 9; i++) {
        assertInstanceOf(Result.Done.class, append(i % 3, false));
      }
      assertEquals(NONE, commit(UNREADABLE, 2));
      OffsetPlan plan =
          value(
              admin()
                  .resets()
                  .plan(Access.UNRESTRICTED, "g", List.of(), new ResetTarget.Offset(1))
                  .get());
      value(admin().resets().apply(BROKER, plan.token(), false, false).get());
    }
    Files.write(data.resolve(segment(READ_ONLY)), new byte[] {1, 2}, StandardOpenOption.APPEND);
    bench.disk.beforeOpen =
        file -> {
          if (file.endsWith(segment(UNREADABLE))) {
            throw new IOException(CAUSE);
          }
        };
    engine = bench.started(TestSettings.of(data));
    assertEquals(2, engine.offlinePartitions());
  }

  @AfterAll
  void stop() {
    bench.close();
  }

  @Test
  void listOffsetsFails() throws IOException {
    for (long query :
        List.of(ListOffsets.START, ListOffsets.HIGH_WATERMARK, ListOffsets.LATEST_TIMESTAMP, 0L)) {
      List<ListOffsets.Query> queries =
          List.of(
              new ListOffsets.Query(topic, UNREADABLE, query),
              new ListOffsets.Query(topic, HEALTHY, query),
              new ListOffsets.Query(topic, READ_ONLY, query));
      var answers = call(ListOffsets.V1, new ListOffsets.Request(queries)).answers();
      assertEquals(
          List.of(STORAGE_FAILED, NONE, NONE),
          answers.stream().map(answer -> ErrorCode.of(answer.error())).toList());
      assertEquals(-1, answers.getFirst().offset());
    }
  }

  @Test
  void listOffsetsV0Fails() throws IOException {
    var request = new ListOffsets.RequestV0("t", UNREADABLE);
    assertEquals(INTERNAL_ERROR.code(), send(ListOffsets.V0, request).getShort());
  }

  @Test
  void fetchFailsAtEveryOffset() throws IOException {
    for (long offset : List.of(0L, 3L, 50L)) {
      assertEquals(STORAGE_FAILED, fetch(UNREADABLE, offset, 0));
      var v0 = new Fetch.RequestV0(0, List.of(new Fetch.PartitionV0("t", UNREADABLE, offset, 999)));
      assertEquals(INTERNAL_ERROR.code(), call(Fetch.V0, v0).answers().getFirst().error());
    }
  }

  @Test
  void fetchWithANewerEpochIsNotReportedAsTruncation() throws IOException {
    assertEquals(STORAGE_FAILED, fetch(UNREADABLE, 1, 9));
  }

  @Test
  void readOnlyPartitionServesItsRecordsAndThenFails() throws IOException {
    assertEquals(NONE, fetch(READ_ONLY, 0, 0));
    assertEquals(STORAGE_FAILED, fetch(READ_ONLY, 3, 0));
    assertEquals(STORAGE_FAILED, fetch(READ_ONLY, 50, 0));
  }

  @Test
  void commitFromOutsideTheGroupCannotMoveTheOffset() throws IOException {
    assertEquals(STORAGE_FAILED, commit(UNREADABLE, 0));
    var v0 = new OffsetCommit.RequestV0("g", "", 0, "t", UNREADABLE, 0);
    assertEquals(INTERNAL_ERROR.code(), send(OffsetCommit.V0, v0).getShort());
    assertEquals(NONE, commit(UNREADABLE, 1));
  }

  @Test
  void resetAndUndoFail() throws Exception {
    assertNamesCause(
        admin().resets().plan(Access.UNRESTRICTED, "g", List.of(), new ResetTarget.Latest()).get());
    assertNamesCause(admin().resets().undo(BROKER, "g", false, true).get());
  }

  @Test
  void deleteRecordsFails() throws Exception {
    for (long offset : List.of(LogStart.HIGH_WATERMARK, 50L)) {
      List<LogStart> starts = List.of(new LogStart(UNREADABLE, offset));
      assertNamesCause(admin().topics().deleteRecords(BROKER, "t", starts, true).get());
    }
  }

  @Test
  void dryRunAppendFails() throws Exception {
    assertNamesCause(append(UNREADABLE, true));
  }

  @Test
  void flushFails() throws Exception {
    assertNamesCause(admin().logs().flush(BROKER, "t", OptionalInt.of(UNREADABLE)).get());
    assertNamesCause(admin().logs().flush(BROKER, "", OptionalInt.empty()).get());
  }

  @Test
  void tailFails() throws Exception {
    Tail tail = new Tail(new TailStart.At(50), false, 1, 1);
    var feed = value(admin().logs().tail(Caller.BROKER, "t", UNREADABLE, tail));
    assertNamesCause(feed.next().get());
    feed.close();
  }

  @Test
  void gaugesAreNaN() {
    var gauges =
        bench.registry.getMeters().stream()
            .filter(meter -> meter.getId().getTag("group") == null)
            .filter(meter -> String.valueOf(UNREADABLE).equals(meter.getId().getTag("partition")))
            .map(meter -> ((Gauge) meter).value());
    assertEquals(List.of(Double.NaN), gauges.distinct().toList());
  }

  private static void assertNamesCause(Object result) {
    assertTrue(result.toString().contains(CAUSE), result::toString);
  }

  private static <T> T value(Result<T> result) {
    if (result instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result);
  }

  private String segment(int partition) {
    return "%s/%d/%020d.log".formatted(topic, partition, 0);
  }

  private ControlPlane admin() {
    return engine.controls().orElseThrow();
  }

  private Result<?> append(int partition, boolean dryRun) throws Exception {
    var record =
        new NewRecord(Optional.empty(), Optional.of(new byte[8]), List.of(), OptionalLong.empty());
    return admin()
        .logs()
        .append(
            BROKER,
            Destinations.at(admin().security(), "t", partition, dryRun),
            List.of(record),
            Durability.FLUSHED)
        .get();
  }

  private ErrorCode fetch(int partition, long offset, int epoch) throws IOException {
    var wanted = new Fetch.Partition(topic, partition, offset, epoch, 999);
    var response = call(Fetch.V1, new Fetch.Request(0, 1, 999, -1, List.of(wanted)));
    return ErrorCode.of(response.answers().getFirst().error());
  }

  private ErrorCode commit(int partition, long offset) throws IOException {
    var commit = new OffsetCommit.Partition(topic, partition, 0, offset, 0, "");
    var response = call(OffsetCommit.V1, new OffsetCommit.Request("g", "", List.of(commit)));
    return ErrorCode.of(response.answers().getFirst().error());
  }

  private <Q, R> R call(Call<Q, R> call, Q request) throws IOException {
    ByteBuffer response = send(call, request);
    assertEquals(NONE.code(), response.getShort());
    return call.response().readAll(response);
  }

  /** Returns the response, positioned at its error code. */
  private <Q> ByteBuffer send(Call<Q, ?> call, Q request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), engine.port())) {
      Channels.newChannel(socket.getOutputStream()).write(Frames.request(call, 1, request));
      InputStream in = socket.getInputStream();
      int length = ByteBuffer.wrap(in.readNBytes(4)).order(LITTLE_ENDIAN).getInt();
      return ByteBuffer.wrap(in.readNBytes(length)).order(LITTLE_ENDIAN).position(4);
    }
  }
}
