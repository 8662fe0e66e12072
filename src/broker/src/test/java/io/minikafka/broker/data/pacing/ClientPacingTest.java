package io.minikafka.broker.data.pacing;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated clients of a log that writes every 250 ms, with PUTs of 55 ms. */
class ClientPacingTest {
  private static final int INTERVAL_MS = 250;
  private static final int PUT_MS = 55;
  private static final String JAVA = "apache-kafka-java";

  /** It has one record from each millisecond since the request before it. */
  private record Sent(long firstRecordMs, long sentMs) {}

  private long nowMs;
  private ClientPacing pacing = newPacing(true);
  private final List<Long> latenciesMs = new ArrayList<>();
  private int window = 5;
  private int lingerMs = 5;
  private int roundTripMs;
  private int bytesPerMs = 1_000;
  private int partitions = 100;
  private int pauses;

  @ParameterizedTest
  @ValueSource(ints = {0, 20, 80})
  void aDefaultJavaProducerWaitsForOneWrite(int roundTripMs) {
    this.roundTripMs = roundTripMs;
    produce(JAVA);
    assertTrue(
        percentile(50) <= 200 && percentile(99) <= 330, percentile(50) + " and " + percentile(99));
    assertEquals(25_000 / INTERVAL_MS, pauses, "one for each write");
    assertEquals(Optional.empty(), pacing.warning());
  }

  @ParameterizedTest
  @CsvSource({"another-client,true", JAVA + ",false"})
  void withoutPausesItWaitsForTwo(String software, boolean enabled) {
    pacing = newPacing(enabled);
    produce(software);
    assertEquals(0, pauses);
    assertTrue(percentile(50) > 340);
  }

  @ParameterizedTest
  @CsvSource({"5,50,1000", "1000,5,1000", "1,5,1000", "5,5,8000"})
  void otherProducersAreNotPaused(int window, int lingerMs, int bytesPerMs) {
    this.window = window;
    this.lingerMs = lingerMs;
    this.bytesPerMs = bytesPerMs;
    produce(JAVA);
    assertEquals(0, pauses);
  }

  @ParameterizedTest
  @CsvSource({"5,100,true", "5,3,false", "1000,100,false"})
  void aProducerIsNamedIfItsPartitionsQueue(int window, int partitions, boolean named) {
    this.window = window;
    this.partitions = partitions;
    produce("librdkafka");
    assertEquals(named, pacing.firstWarning().orElse("").contains("enable.idempotence"));
    assertEquals(Optional.empty(), pacing.firstWarning());
  }

  @ParameterizedTest
  @CsvSource({"245,5,true", "2,0,false", "245,1000,false", "3000,5,false"})
  void aConsumerIsNamedWhileItWaitsForEachCommit(int waitMs, int workMs, boolean named) {
    for (int i = 0; nowMs < 30_000; i++) {
      pacing.onCommit(partition(i));
      nowMs += waitMs;
      pacing.onCommitResponse();
      nowMs += workMs;
    }
    assertEquals(named, pacing.warning().orElse("").contains("commit.durability=written"));
    nowMs += 20_000;
    assertEquals(Optional.empty(), pacing.warning());
  }

  /** Times are the broker's, and the first seconds are not counted. */
  private void produce(String software) {
    pacing.onSoftwareName(software);
    Queue<Sent> inFlight = new ArrayDeque<>();
    long unsentMs = 0;
    long resumeMs = 0;
    for (int requests = 0; nowMs < 30_000; nowMs++) {
      if (nowMs == 5_000) {
        latenciesMs.clear();
        pauses = 0;
      }
      while (nowMs % INTERVAL_MS == PUT_MS
          && !inFlight.isEmpty()
          && inFlight.peek().sentMs < nowMs - PUT_MS) {
        Sent sent = inFlight.remove();
        LongStream.range(sent.firstRecordMs, sent.sentMs)
            .forEach(at -> latenciesMs.add(nowMs - at));
        int pauseMs = pacing.onProduceResponse();
        pauses += Integer.signum(pauseMs);
        resumeMs = Math.max(resumeMs, nowMs + pauseMs + roundTripMs);
      }
      if (inFlight.size() < window && nowMs >= Math.max(resumeMs, unsentMs + lingerMs)) {
        pacing.onProduce(partition(requests++), (nowMs - unsentMs) * bytesPerMs);
        inFlight.add(new Sent(unsentMs, nowMs));
        unsentMs = nowMs;
      }
    }
    Collections.sort(latenciesMs);
  }

  private ClientPacing newPacing(boolean pacesProducers) {
    return new ClientPacing(
        new WriteSchedule(
            MILLISECONDS.toNanos(INTERVAL_MS),
            () -> MILLISECONDS.toNanos(INTERVAL_MS - nowMs % INTERVAL_MS),
            pacesProducers),
        () -> MILLISECONDS.toNanos(nowMs));
  }

  private List<PartitionId> partition(int request) {
    return List.of(new PartitionId(new UUID(1, 1), request % partitions));
  }

  private long percentile(int percent) {
    return latenciesMs.get(latenciesMs.size() * percent / 100);
  }
}
