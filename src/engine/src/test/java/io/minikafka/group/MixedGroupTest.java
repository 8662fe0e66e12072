package io.minikafka.group;

import static io.minikafka.group.ClassicDriver.SESSION_MS;
import static io.minikafka.group.MixedMember.PARTITIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.group.MixedMember.Kind;
import io.minikafka.group.consumer.ConsumerRecords;
import io.minikafka.group.consumer.ConsumerResponse;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.result.CoordinatorError;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Groups whose members change between the classic protocol and KIP-848, on a fake clock. */
@Scaled
class MixedGroupTest {
  private static final int SEEDS = Integer.getInteger("mixed.seeds", Scale.of(12, 300));
  private static final int STEPS = 800;

  /** What goes wrong in a simulation. The last two are bugs that it must find. */
  enum Trouble {
    NONE,
    CRASHES,
    BROKER_IGNORES_OWNED_PARTITIONS,
    CLASSIC_MEMBERS_ARE_NOT_STORED
  }

  private final List<MixedMember> members = new ArrayList<>();
  private ClassicDriver driver = newDriver();
  private int ids;
  private int upgrades;
  private int downgrades;

  @ParameterizedTest
  @EnumSource(names = {"NONE", "CRASHES"})
  void noPartitionHasTwoOwnersAndTheGroupConverges(Trouble trouble) {
    simulate(trouble, SEEDS);
    assertTrue(upgrades > SEEDS && downgrades > SEEDS / 2, upgrades + " and " + downgrades);
  }

  @ParameterizedTest
  @EnumSource(names = {"BROKER_IGNORES_OWNED_PARTITIONS", "CLASSIC_MEMBERS_ARE_NOT_STORED"})
  void secondOwnerIsFound(Trouble bug) {
    String found = assertThrows(AssertionError.class, () -> simulate(bug, 60)).getMessage();
    assertTrue(found.contains("two owners"), found);
  }

  private void simulate(Trouble trouble, int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      try {
        simulate(trouble, new Random(seed));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e, e);
      }
    }
  }

  private void simulate(Trouble trouble, Random random) {
    driver = newDriver();
    members.clear();
    for (String instance : List.of("", "", "pod-0", "pod-1")) {
      members.add(start(Kind.COOPERATIVE, instance, trouble));
    }
    for (int step = 0; step < STEPS; step++) {
      GroupSummary before = summary();
      disturb(trouble, random);
      driver.advance(random.nextInt(5));
      countConversion(before, summary());
      consumed();
      if (step % 100 == 0 && trouble != Trouble.CLASSIC_MEMBERS_ARE_NOT_STORED) {
        assertEquals(driver.groups.snapshot(), driver.replay(false).snapshot());
        assertEquals(driver.groups.snapshot(), driver.replay(true).snapshot());
        assertEquals(driver.replay(false).memoryBytes(), driver.replay(true).memoryBytes());
      }
    }
    settle();
    boolean isClassic = members.stream().noneMatch(member -> member.kind == Kind.CONSUMER);
    if (isClassic) {
      // As in Kafka, a static member that restarts between two cooperative rounds skips the second.
      members.forEach(MixedMember::rejoin);
      settle();
    }
    assertEquals(PARTITIONS, consumed());
    assertEquals(isClassic ? GroupSummary.Kind.CLASSIC : GroupSummary.Kind.CONSUMER, kind());
    assertEquals(GroupSummary.State.STABLE, summary().state());
    assertEquals(Map.of(), driver.waiting);

    driver.advance(2 * SESSION_MS);
    var deleted = driver.ask(ticket -> new GroupEvent.DeleteGroup(ticket, "g", false));
    assertInstanceOf(GroupResult.OffsetsSet.class, deleted.resultNow());
    driver.tell(new GroupEvent.TopicsChanged(TopicsView.EMPTY));
    assertEquals(0, driver.groups.memoryBytes());
  }

  private void disturb(Trouble trouble, Random random) {
    int index = random.nextInt(members.size());
    MixedMember member = members.get(index);
    int action = random.nextInt(100);
    if (action < 4) {
      if (trouble == Trouble.NONE || random.nextBoolean()) {
        member.close();
      }
      // KIP-848 is the rarest kind, so that the group often has none.
      Kind kind =
          random.nextInt(5) == 0
              ? Kind.CONSUMER
              : List.of(Kind.EAGER, Kind.COOPERATIVE).get(random.nextInt(2));
      members.set(index, start(kind, member.instance, trouble));
    } else if (action > 10) {
      member.step();
    } else if (trouble == Trouble.NONE) {
      Object outcome = member.commit();
      assertTrue(
          Set.of(CoordinatorError.NONE, CoordinatorError.REBALANCE_IN_PROGRESS).contains(outcome),
          "an owner's commit got " + outcome);
    } else if (action < 6) {
      driver.advance(random.nextInt(SESSION_MS / 2));
    } else if (action < 10) {
      member.loseResponse();
    } else {
      if (trouble == Trouble.CLASSIC_MEMBERS_ARE_NOT_STORED) {
        driver.log.removeIf(ConsumerRecords::isClassicMember);
      }
      driver.restart();
    }
    assertFalse(trouble == Trouble.NONE && member.wasFenced, "an orderly change fenced an owner");
  }

  private void countConversion(GroupSummary before, GroupSummary after) {
    if (before != null && before.members() > 1 && after.members() > 1) {
      int change = after.kind().compareTo(before.kind());
      upgrades += change > 0 ? 1 : 0;
      downgrades += change < 0 ? 1 : 0;
    }
  }

  @Test
  void rejectedJoinDoesNotConvertTheGroup() {
    for (int i = 0; i < ClassicDriver.LIMITS.maxMembers(); i++) {
      add(Kind.EAGER);
    }
    settle();
    int written = driver.log.size();
    var failed = assertInstanceOf(ConsumerResponse.Failed.class, add(Kind.CONSUMER).call());
    assertEquals(CoordinatorError.GROUP_MAX_SIZE_REACHED, failed.error());
    assertEquals(written, driver.log.size());
    assertEquals(CoordinatorError.NONE, members.getFirst().call());
  }

  @Test
  void classicMemberThatDoesNotRejoinIsRemovedAndMustDropItsPartitions() {
    MixedMember slow = add(Kind.COOPERATIVE);
    slow.rebalanceMs = SESSION_MS / 2;
    settle();
    MixedMember next = add(Kind.CONSUMER);
    next.call();
    assertEquals(CoordinatorError.REBALANCE_IN_PROGRESS, slow.call());
    driver.advance(slow.rebalanceMs - 1);
    next.call();
    assertEquals(Set.of(), next.owned);
    driver.advance(1);
    next.call();
    assertEquals(PARTITIONS, next.owned.size());
    assertEquals(CoordinatorError.UNKNOWN_MEMBER_ID, slow.call());
  }

  @Test
  void removedConsumerRejoinsAfterTheDowngrade() {
    MixedMember classic = add(Kind.EAGER);
    MixedMember paused = add(Kind.CONSUMER);
    settle();
    members.remove(paused);
    settle();
    assertEquals(GroupSummary.Kind.CLASSIC, kind());
    assertEquals(PARTITIONS, classic.owned.size());
    var failed = assertInstanceOf(ConsumerResponse.Failed.class, paused.call());
    assertEquals(CoordinatorError.UNKNOWN_MEMBER_ID, failed.error());
  }

  private static ClassicDriver newDriver() {
    var fresh = new ClassicDriver();
    var topic = new TopicsView.TopicView("t", ClassicDriver.PARTITION.topicId(), PARTITIONS, false);
    fresh.topics = TopicsView.of(List.of(topic));
    fresh.tell(new GroupEvent.TopicsChanged(fresh.topics));
    return fresh;
  }

  private MixedMember start(Kind kind, String instance, Trouble trouble) {
    var member = new MixedMember(driver, kind, instance, "m" + ids++);
    member.hidesOwned = trouble == Trouble.BROKER_IGNORES_OWNED_PARTITIONS;
    return member;
  }

  private MixedMember add(Kind kind) {
    members.add(start(kind, "", Trouble.NONE));
    return members.getLast();
  }

  /** Long enough for the sessions of crashed members to expire, one after the other. */
  private void settle() {
    for (int round = 0; round < 50; round++) {
      for (MixedMember member : members) {
        member.call();
        consumed();
      }
      driver.advance(SESSION_MS / 10);
    }
  }

  private int consumed() {
    List<Integer> all =
        members.stream()
            .filter(member -> driver.nowMs() < member.sessionEndMs)
            .flatMap(member -> member.owned.stream())
            .toList();
    assertEquals(all.size(), Set.copyOf(all).size(), "two owners");
    return all.size();
  }

  private GroupSummary summary() {
    return driver.groups.list().stream().findFirst().orElse(null);
  }

  private GroupSummary.Kind kind() {
    return summary().kind();
  }
}
