package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.net.WireClient.Answer;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.topic.Topic;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Limits on the heap that decoded requests and queued responses use. */
class RequestMemoryTest extends DataPortHarness {
  private static final byte[] PRODUCE = Requests.produce0(1, "t", 0, Wire.record(0, "k", "v"));

  @Override
  protected long requestHeapBytes() {
    return 256 << 10;
  }

  @Test
  void pipeliningAfterAParkedVersion0FetchPausesTheConnection() throws Exception {
    create("t", 1);
    byte[][] requests = new byte[2_000][];
    Arrays.setAll(requests, id -> Requests.metadata0(id, "t"));
    requests[0] = Requests.fetch0(0, 60_000, "t", 0, 0, 100);
    WireClient client = connect().send(requests);
    awaitParked(1);
    await("paused or all read", () -> first().held() || first().requests() == requests.length);

    assertTrue(first().requests() < 300, "requests read: " + first().requests());

    assertEquals(0, connect().ask(PRODUCE).error());
    for (int id = 0; id < requests.length; id++) {
      assertEquals(id, client.read().correlationId());
    }
  }

  @Test
  void queuedResponsesAreCountedUntilTheClientDisconnects() throws Exception {
    create("t", 1);
    WireClient client = connect().send(Requests.fetch0(0, 60_000, "t", 0, 0, 100));
    awaitParked(1);
    long before = memory.usedBytes();
    client.send(Requests.metadata0(1, "t"));
    await("both read", () -> first().requests() == 2);

    assertTrue(memory.usedBytes() > before);

    client.close();
    await("released", () -> memory.usedBytes() == 0);
  }

  @Test
  void requestTooLargeForTheHeapIsRefusedAndTheConnectionSurvives() throws Exception {
    WireClient client = connect();
    Answer refused = client.ask(metadata(10_000));
    assertEquals(ErrorCode.LIMIT_REACHED.code(), refused.error());
    assertTrue(refused.str().contains("heap"));
    assertEquals(0, client.ask(metadata(1_000)).error());
  }

  @Test
  void parkedFetchesAreLimitedByHeapAndLeaveSomeForOtherRequests() throws Exception {
    Topic topic = create("t", 1);
    Wire body = Wire.body().u32(60_000).u32(1).u32(1 << 20).u32(0x13).u32(800);
    for (int i = 0; i < 800; i++) {
      body.id(topic.id()).u32(0).u64(0).u32(0).u32(1 << 20);
    }
    byte[] fetch = body.frame(4, 1, 7);
    WireClient client = connect().send(fetch);
    awaitParked(1);

    client.send(fetch, metadata(1_000));
    assertEquals(ErrorCode.LIMIT_REACHED.code(), client.read().error());
    assertEquals(0, client.read().error());

    connect().ask(PRODUCE);
    assertEquals(0, client.read().error());
    assertEquals(0, client.ask(fetch).error(), "the completed fetch released its heap");
  }

  @Test
  void fetchesWaitTheirTurnForHeapAndParkedOnesGiveWay() throws Exception {
    Topic topic = create("t", 1);
    Wire body = Wire.body().u32(60_000).u32(1).u32(1 << 20).u32(0x13).u32(500);
    for (int i = 0; i < 500; i++) {
      body.id(topic.id()).u32(0).u64(0).u32(0).u32(1 << 20);
    }
    byte[] fetch = body.frame(4, 1, 7);
    WireClient parked = connect().send(fetch, fetch);
    awaitParked(2);
    WireClient waiting = connect().send(fetch);
    await("read", () -> describe(2).filter(second -> second.requests() == 1).isPresent());

    WireClient small = connect();
    assertEquals(0, small.ask(Requests.fetch0(0, 0, "t", 0, 0, 100)).error());
    long afterMs = advanceUntil("its turn", () -> describe(2).orElseThrow().parked() == 1);
    assertTrue(afterMs < 30_000, "the parked fetches ran to their timeout");
    assertEquals(0, parked.read().error());
    small.ask(PRODUCE);
    assertEquals(0, waiting.read().error());
  }

  private Optional<ConnectionDescription> describe(int connection) {
    return server.openConnections().describe(connection).join();
  }

  private ConnectionDescription first() {
    return describe(1).orElseThrow();
  }

  private static byte[] metadata(int topics) {
    Wire body = Wire.body().u32(topics);
    for (int i = 0; i < topics; i++) {
      body.str("t");
    }
    return body.frame(2, 1, 1);
  }
}
