package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.caller.Caller;
import io.minikafka.security.quota.Quotas;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The clock stands still, so only the test ends a delay. */
class ThrottlingTest extends DataPortHarness {
  private static final byte[] RECORD = Wire.record(0, 1234, "k", new byte[3000]);

  private void limit(long produce, long fetch) {
    broker
        .data
        .security()
        .quotas()
        .alter(
            Caller.BROKER,
            new Quotas.Change(Optional.empty(), OptionalLong.of(produce), OptionalLong.of(fetch)),
            false)
        .join();
  }

  @Test
  void producerIsPausedUntilItIsWithinItsQuota() throws Exception {
    var partition = create("t", 1).partitions().getFirst();
    limit(1000, 0);
    WireClient client =
        connect().send(Requests.produce0(1, "t", 0, RECORD), Requests.produce0(2, "t", 0, RECORD));
    assertEquals(0, client.read().error());
    assertTrue(advanceUntil("the second append", () -> partition.highWatermark() == 2) >= 2000);
    assertEquals(0, client.read().error());
  }

  @Test
  void fetchIsShortenedThenEmptyUntilItIsWithinItsQuota() throws Exception {
    WireClient client = overQuota();
    for (int i = 0; i < 4; i++) {
      assertEquals(0, fetchWithin500Ms(client));
    }
    assertEquals(1, fetchWithin500Ms(client));
  }

  @Test
  void connectionsOfOnePrincipalTakeTurns() throws Exception {
    WireClient eager = overQuota();
    WireClient patient = connect();
    assertEquals(0, fetchWithin500Ms(patient));
    timers.advanceMs(2000);
    assertEquals(1, fetchWithin500Ms(eager));

    assertEquals(1, fetchWithin500Ms(patient));
    assertEquals(0, fetchWithin500Ms(patient));
    assertEquals(0, fetchWithin500Ms(eager));
  }

  @Test
  void aShutdownEndsTheDelay() throws Exception {
    WireClient client = overQuota();
    client.send(Requests.fetch0(5, 0, "t", 0, 2, 1 << 20), Requests.hello(6)).read();
    broker.sessions.stop();
    timers.advanceMs(500);
    assertEquals(5, client.read().correlationId());
  }

  /** A client that has to wait for just over two seconds. */
  private WireClient overQuota() throws Exception {
    create("t", 1);
    WireClient client = connect();
    client.ask(Requests.produce0(1, "t", 0, RECORD, RECORD, RECORD));
    limit(0, 1000);
    assertEquals(
        1, client.ask(Requests.fetch0(2, 0, "t", 0, 1, 1 << 20)).bytes().length / RECORD.length);
    return client;
  }

  /** The number of records. A later request passes the fetch if that has to wait. */
  private int fetchWithin500Ms(WireClient client) throws Exception {
    var first = client.send(Requests.fetch0(2, 0, "t", 0, 0, 1 << 20), Requests.hello(3)).read();
    if (first.correlationId() == 3) {
      timers.advanceMs(500);
    }
    var second = client.read();
    return (first.correlationId() == 2 ? first : second).bytes().length / RECORD.length;
  }
}
