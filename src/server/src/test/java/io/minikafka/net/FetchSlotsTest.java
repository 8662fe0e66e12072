package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.net.WireClient.Answer;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.topic.Topic;
import org.junit.jupiter.api.Test;

/** Who may have how many of the places of fetches that wait. */
class FetchSlotsTest extends DataPortHarness {
  private static final int PLACES = 40;
  private static final int SHARE = 16;

  @Override
  protected BrokerLimits limits() {
    return new BrokerLimits(settings().maxFrameBytes(), 4 << 20, 60_000, PLACES, 1_000);
  }

  @Test
  void oneConnectionCannotUseAllFetchSlots() throws Exception {
    Topic topic = create("t", 1);
    WireClient greedy = connect();
    for (int i = 0; i < SHARE; i++) {
      greedy.send(Requests.fetch1(i, 700, 1, topic.id(), 0, 0));
    }
    awaitParked(SHARE);

    Answer refused = greedy.ask(Requests.fetch1(99, 700, 1, topic.id(), 0, 0));

    assertEquals(ErrorCode.LIMIT_REACHED.code(), refused.error());
    assertTrue(refused.str().startsWith("16 fetches are already parked on this connection"));
    connect().send(Requests.fetch1(1, 700, 1, topic.id(), 0, 0));
    awaitParked(SHARE + 1);
    connect().ask(Requests.produce0(3, "t", 0, Wire.record(0, "k", "v")));
    for (int i = 0; i < SHARE; i++) {
      assertEquals(0, greedy.read().error());
    }
    greedy.send(Requests.fetch1(1, 700, 1, topic.id(), 0, 1));
    awaitParked(1);
  }

  @Test
  void aFetchOfManyPartitionsUsesSeveralSlots() throws Exception {
    Topic topic = create("t", 1);
    // One and 19 for its 608 partitions.
    connect().send(fetchOf(19 * 32, topic));
    connect().send(fetchOf(19 * 32, topic));
    awaitParked(2);

    Answer refused = connect().ask(Requests.fetch1(1, 700, 1, topic.id(), 0, 0));

    assertEquals(ErrorCode.LIMIT_REACHED.code(), refused.error());
    assertTrue(refused.str().startsWith("40 fetch slots are in use"));
  }

  @Test
  void aFetchThatNeedsMoreSlotsThanExistMayWaitAlone() throws Exception {
    Topic topic = create("t", 1);
    connect().send(fetchOf(100 * 32, topic));
    awaitParked(1);
  }

  private static byte[] fetchOf(int partitions, Topic topic) {
    Wire body = Wire.body().u32(700).u32(1).u32(1 << 30).u32(0x13).u32(partitions);
    for (int i = 0; i < partitions; i++) {
      body.id(topic.id()).u32(0).u64(0).u32(0).u32(1 << 30);
    }
    return body.frame(4, 1, 7);
  }
}
