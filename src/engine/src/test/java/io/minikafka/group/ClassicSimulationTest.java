package io.minikafka.group;

import static io.minikafka.result.CoordinatorError.NONE;
import static io.minikafka.result.CoordinatorError.UNKNOWN_MEMBER_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.group.ClassicDriver.Client;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.classic.ClassicResponse.Joined;
import io.minikafka.group.classic.ClassicResponse.Synced;
import io.minikafka.group.classic.ClassicState;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.CoordinatorError;
import io.minikafka.suite.Extended;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random client crashes, broker restarts, resets and changes of kind, followed by a quiet period.
 */
@Extended
class ClassicSimulationTest {
  private static final int STEPS = 600;

  private final ClassicDriver driver = new ClassicDriver();
  private final List<Application> applications =
      List.of(
          new Application(""),
          new Application(""),
          new Application("pod-0"),
          new Application("pod-1"));

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("classic.seeds", 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void replayMatchesAndTheGroupConverges(int seed) {
    Random random = new Random(seed);
    for (int i = 0; i < STEPS; i++) {
      int written = driver.log.size();
      disturb(random);
      if (driver.log.size() > written) {
        assertEquals(driver.groups.snapshot(), driver.replay(false).snapshot());
        assertEquals(driver.groups.snapshot(), driver.replay(true).snapshot());
        assertEquals(driver.replay(false).memoryBytes(), driver.replay(true).memoryBytes());
      }
    }
    for (int i = 0; i < 100; i++) {
      applications.forEach(Application::step);
      driver.advance(100);
    }
    assertEquals(ClassicState.STABLE, driver.metadata().state());
    assertEquals(applications.size(), driver.metadata().members().size());
    applications.forEach(application -> assertEquals(NONE, application.client.heartbeat()));
    assertEquals(Map.of(), driver.waiting);

    driver.advance(ClassicDriver.SESSION_MS);
    assertInstanceOf(GroupResult.OffsetsSet.class, delete());
    driver.tell(new GroupEvent.TopicsChanged(TopicsView.EMPTY));
    assertEquals(0, driver.groups.memoryBytes());
  }

  private void disturb(Random random) {
    Application application = applications.get(random.nextInt(applications.size()));
    switch (random.nextInt(80)) {
      case 0 -> driver.restart();
      case 1, 2 -> application.restart(random.nextBoolean());
      case 3 -> application.client.leave();
      case 4 -> driver.advance(random.nextInt(2 * ClassicDriver.REBALANCE_MS));
      case 5, 6, 7 -> driver.joinNative();
      case 8, 9 -> delete();
      case 10 -> reset();
      case 11, 12, 13 -> application.client.commit(random.nextInt(100));
      default -> application.step();
    }
    driver.advance(random.nextInt(60));
  }

  private Object delete() {
    return driver.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false)).resultNow();
  }

  private void reset() {
    var current =
        driver.groups.positions("g").map(group -> group.commits().get(ClassicDriver.PARTITION));
    var change = new AdminEvent.OffsetChange(ClassicDriver.PARTITION, current, 0, 0, "");
    var result =
        driver.ask(ticket ->
            new AdminEvent.SetOffsets(
                ticket,
                "g",
                List.of(change),
                true,
                false,
                OptionalLong.empty(),
                _ -> OptionalLong.empty(),
                _ -> OptionalLong.empty()));
    assertInstanceOf(GroupResult.OffsetsSet.class, result.resultNow());
    for (Application application : applications) {
      if (application.client.generation >= 0) {
        assertEquals(UNKNOWN_MEMBER_ID, application.client.commit(1));
      }
    }
  }

  /** Reacts to each response as a Kafka consumer does. */
  private final class Application {
    private final String instance;
    private Client client;
    private CompletableFuture<Object> response;

    Application(String instance) {
      this.instance = instance;
      restart(true);
    }

    void restart(boolean modern) {
      client = driver.client(instance);
      client.modern = modern;
      response = client.join();
    }

    void step() {
      if (!response.isDone()) {
        return;
      }
      switch (response.resultNow()) {
        case Joined _ -> response = client.sync();
        case Synced synced -> {
          String assignment = new String(synced.assignment().toArray(), StandardCharsets.UTF_8);
          assertTrue(assignment.startsWith(instance.isEmpty() ? client.id : instance), assignment);
          assertTrue(assignment.endsWith("@" + client.generation), assignment);
          response = CompletableFuture.completedFuture(NONE);
        }
        case CoordinatorError.NONE ->
            response = CompletableFuture.completedFuture(client.heartbeat());
        case CoordinatorError.UNKNOWN_MEMBER_ID -> restart(client.modern);
        case CoordinatorError.FENCED_INSTANCE_ID ->
            throw new AssertionError("the newest process was fenced");
        default -> response = client.join();
      }
    }
  }
}
