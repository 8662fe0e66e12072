package io.minikafka.frontend.nativeprotocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.broker.HandPeer;
import io.minikafka.broker.HeapPool;
import io.minikafka.broker.TestBroker;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.session.DataSession;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.Calls;
import io.minikafka.protocol.Hello;
import io.minikafka.protocol.Metadata;
import io.minikafka.protocol.Produce;
import io.minikafka.result.BrokerError;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DispatchTest {
  @TempDir Path directory;

  private final List<String> observed = new ArrayList<>();
  private final HandTimers timers = new HandTimers();
  private TestBroker broker;
  private DataSession session;

  @BeforeEach
  void start() throws Exception {
    EngineObserver observer =
        new EngineObserver() {
          @Override
          public void onRequest(String api, int version, int error, long nanos) {
            observed.add("%s %d %d %d".formatted(api, version, error, nanos));
          }
        };
    broker =
        new TestBroker(
            directory,
            FlushPolicy.NONE,
            new BrokerLimits(1 << 20, 1 << 20, 60_000, 10, 1_000),
            timers,
            Runnable::run,
            new HeapPool(),
            observer);
    session = broker.open(TestBroker.caller(1), new HandPeer());
  }

  @AfterEach
  void stop() throws Exception {
    broker.close();
  }

  /** A request of all zeros is one that every codec can read, and no handler should choke on. */
  private <Q, R> void ask(Call<Q, R> call, List<Reply<?>> replies) {
    ByteBuffer zeros = ByteBuffer.allocate(64).order(ByteOrder.LITTLE_ENDIAN);
    Q request = call.request().read(zeros);
    broker.dispatcher.handle(session, call, request, replies::add);
    session.appender().endOfBurst();
  }

  @Test
  void everyCallGetsAResponseAndIsObserved() {
    for (Call<?, ?> call : Calls.ALL) {
      if (call == Produce.V0) {
        continue; // Needs room in front of its records, which a frame has.
      }
      List<Reply<?>> replies = new ArrayList<>();
      ask(call, replies);
      assertEquals(1, replies.size(), call.toString());
      assertNotNull(replies.getFirst());
      assertEquals(
          "%s %d %d 0"
              .formatted(call.api(), call.version(), NativeErrors.code(replies.getFirst().error())),
          observed.removeLast());
    }
  }

  @Test
  void helloSetsTheCallersClientName() {
    broker.dispatcher.handle(session, Hello.V1, new Hello.Request("me", "1"), reply -> {});
    assertEquals("me", session.caller().clientName());
    assertEquals(1, session.caller().connection());
  }

  @Test
  void handlerThatFailsIsAnInternalErrorWithoutDetails() throws Exception {
    broker.create("t", 1);
    List<Reply<?>> replies = new ArrayList<>();
    // No room for a marker in front of the records: whoever made this request has a bug.
    Bytes records = Bytes.of(new byte[10]);
    broker.dispatcher.handle(
        session, Produce.V0, new Produce.RequestV0("t", 0, 1, records), replies::add);
    assertEquals(
        List.of(Reply.failure(BrokerError.INTERNAL_ERROR, "Internal error; see the broker log")),
        replies);
  }

  @Test
  void observedTimeExcludesTheResponseCallback() {
    broker.dispatcher.handle(
        session, Metadata.V0, new Metadata.RequestV0("nope"), reply -> timers.advanceMs(1));
    assertEquals(List.of("METADATA 0 1 0"), observed);
  }
}
