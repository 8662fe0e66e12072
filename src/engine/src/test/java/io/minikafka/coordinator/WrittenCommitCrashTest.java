package io.minikafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.group.Group;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.nativeprotocol.NativeRequest;
import io.minikafka.group.nativeprotocol.NativeResult;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import io.minikafka.topic.Fixtures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Cuts the power while a member with {@code commit.durability=written} advances and rewinds. */
@Extended
class WrittenCommitCrashTest {
  private static final long NO_COMMIT = Long.MAX_VALUE;

  @Test
  void aPowerLossRepeatsRecordsButSkipsNone() throws IOException {
    PowerOff.keepOutOfLogs();
    int repeats = 0;
    for (long seed = 1; seed <= Long.getLong("seeds", 60); seed++) {
      repeats += repeatsRecords(seed) ? 1 : 0;
    }
    assertTrue(repeats > 0, "no acknowledged commit was lost");
  }

  private static boolean repeatsRecords(long seed) throws IOException {
    var random = new SplittableRandom(seed);
    var disk = new SimDisk(seed);
    Life life = start(disk, seed);
    life.makeTopic();
    var written = Map.of(GroupConfigKey.COMMIT_DURABILITY, "written");
    var _ =
        life.coordinator.ask(
            ticket -> new AdminEvent.AlterConfig(ticket, "g", written, Set.of(), false));
    var join =
        life.coordinator.ask(ticket ->
            new NativeRequest.Join(
                ticket, 0, 1, "g", "m", "", 60_000, 60_000, "", List.of(Life.TOPIC)));
    life.run();
    var owned = ((NativeResult.Joined) Fixtures.done(join)).partitions().getFirst();

    // Without a commit, a consumer may start at the end of the log.
    List<Long> sent = new ArrayList<>(List.of(NO_COMMIT));
    var acknowledged = new AtomicInteger();
    long offset = 500;
    for (int left = random.nextInt(2, 15); left > 0; left--) {
      if (random.nextInt(3) == 0) {
        life.run();
      }
      offset += random.nextInt(5) == 0 ? -30 : 1;
      int index = sent.size();
      sent.add(offset);
      var parts =
          List.of(new NativeRequest.CommitPart(owned.partition(), owned.grant(), offset, 0, ""));
      life.coordinator.ask(
          0,
          ticket ->
              new NativeRequest.Commit(ticket, 0, "g", "m", parts, life.coordinator.logEnds()),
          _ -> acknowledged.accumulateAndGet(index, Math::max));
      life.step();
    }
    disk.turnOff();
    disk.powerLoss();

    Life next = start(disk, seed);
    var stored =
        next.coordinator.query(
            groups -> groups.find("g", Group.class).orElseThrow().offsets.get(owned.partition()));
    next.run();
    long found = stored.resultNow().map(CommittedOffset::offset).orElse(NO_COMMIT);
    List<Long> allowed = sent.subList(acknowledged.get(), sent.size());
    assertTrue(
        found <= Collections.max(allowed),
        "seed %d: %d is after %s".formatted(seed, found, allowed));
    return found < Collections.min(allowed);
  }

  private static Life start(SimDisk disk, long seed) throws IOException {
    var life = new Life(disk, Path.of("/data"), disk::isOff, new SimClock(), seed, List.of());
    assertTrue(life.start());
    return life;
  }
}
