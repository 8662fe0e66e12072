package io.minikafka.frontend.nativeprotocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.broker.HandPeer;
import io.minikafka.broker.HeapPool;
import io.minikafka.broker.TestBroker;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.session.DataSession;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.protocol.Metadata;
import io.minikafka.result.BrokerError;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataTest {
  private static final int MAX_TOPICS = 100;
  private static final int MAX_FRAME_BYTES = 64 << 10;

  @TempDir Path directory;

  private TestBroker broker;
  private DataSession session;

  @BeforeEach
  void start() throws Exception {
    broker =
        new TestBroker(
            directory,
            FlushPolicy.NONE,
            new BrokerLimits(MAX_FRAME_BYTES, 1 << 20, 60_000, 10, MAX_TOPICS),
            new HandTimers(),
            Runnable::run,
            new HeapPool(),
            EngineObserver.NONE);
    session = broker.open(TestBroker.caller(1), new HandPeer());
  }

  @AfterEach
  void stop() throws Exception {
    broker.close();
  }

  private Reply<?> ask(List<String> names) {
    List<Reply<?>> replies = new ArrayList<>();
    broker.dispatcher.handle(session, Metadata.V1, new Metadata.Request(names), replies::add);
    session.appender().endOfBurst();
    assertEquals(1, replies.size());
    return replies.getFirst();
  }

  @Test
  void requestAtTheTopicLimitIsAccepted() throws Exception {
    broker.create("t", 1);

    assertEquals(BrokerError.NONE, ask(Collections.nCopies(MAX_TOPICS, "t")).error());
  }

  @Test
  void requestThatNamesMoreTopicsIsRefusedWithTheLimit() {
    assertEquals(
        Reply.failure(
            BrokerError.LIMIT_REACHED,
            "101 topics in one request; the limit is 100 (minikafka.net.max-request-topics)"),
        ask(Collections.nCopies(MAX_TOPICS + 1, "t")));
  }

  @Test
  void responseAboveTheFrameLimitIsRefusedBeforeItIsBuilt() throws Exception {
    broker.create("t", 100);

    assertEquals(
        Reply.failure(
            BrokerError.LIMIT_REACHED,
            "the metadata of 50 topics takes 71400 bytes or more, the limit is 65536"
                + " (minikafka.net.max-frame-bytes); request fewer topics"),
        ask(Collections.nCopies(50, "t")));
    assertEquals(BrokerError.NONE, ask(Collections.nCopies(45, "t")).error());
  }
}
