package io.minikafka.it.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/**
 * One step of {@code ClusterChaosIT}.
 *
 * @param brief whether the fault ends after {@code durationMs}, perhaps in the middle of the
 *     failover. Otherwise it also lasts until the cluster has made progress without its victims.
 * @param storageNode the index of the victim, for the targets that need one
 * @param delayMs how far into its moment the fault strikes
 */
public record Fault(
    Action action,
    Target target,
    Moment moment,
    boolean brief,
    int durationMs,
    int storageNode,
    int delayMs) {

  public enum Action {
    KILL,
    WIPE,
    SIGSTOP,
    /** Separates the victims from the other nodes, but not from each other or from clients. */
    PARTITION,
    /** Separates the victim from one storage node only. */
    CUT_LINK,
    SIGTERM,
    /** Kills a storage node for longer than the others wait before they replace its copies. */
    OUTAGE,
    /** Kills the victims, and puts an earlier copy on the storage node's volume. */
    RESTORE,
    /** Changes bytes in many of a storage node's entries. */
    CORRUPT,
    /** Blocks all writes to a broker's cache. */
    FREEZE;

    /** The other actions may also strike while the cluster still recovers from the last fault. */
    public boolean needsHealthyCluster() {
      return List.of(OUTAGE, RESTORE, CORRUPT, FREEZE).contains(this);
    }
  }

  public enum Target {
    LEADER,
    STANDBY,
    STORAGE_NODE,
    ZOOKEEPER_LEADER,
    BOTH_LEADERS,
    LEADER_AND_STORAGE_NODE,
    ALL_NODES
  }

  /** What the leader is doing, and the lines that it logs before and after. */
  public enum Moment {
    ANY("", ""),
    SNAPSHOT("Taking a snapshot", "Published a snapshot"),
    DELETION("Deleting ledger", "Deleted ledger");

    public final String begin;
    public final String end;

    Moment(String begin, String end) {
      this.begin = begin;
      this.end = end;
    }
  }

  /** Each 50 faults have the same mix, in an order and with details that the seed decides. */
  public static List<Fault> schedule(long seed, int count) {
    Random random = new Random(seed);
    List<Fault> faults = new ArrayList<>();
    while (faults.size() < count) {
      List<Fault> mix = mix(random);
      Collections.shuffle(mix, random);
      faults.addAll(mix);
    }
    return faults.subList(0, count);
  }

  private static List<Fault> mix(Random random) {
    List<Fault> mix = new ArrayList<>();
    for (Action action : List.of(Action.KILL, Action.WIPE, Action.SIGSTOP, Action.PARTITION)) {
      for (Target target : List.of(Target.LEADER, Target.STORAGE_NODE, Target.BOTH_LEADERS)) {
        Moment briefOne = Moment.values()[random.nextInt(Moment.values().length)];
        Moment omitted = Moment.values()[random.nextInt(Moment.values().length)];
        for (Moment moment : EnumSet.complementOf(EnumSet.of(omitted))) {
          mix.add(of(action, target, moment, moment == briefOne, random));
        }
      }
      mix.add(of(action, Target.STANDBY, Moment.ANY, false, random));
      mix.add(of(action, Target.ZOOKEEPER_LEADER, Moment.ANY, false, random));
    }
    mix.add(of(Action.CUT_LINK, Target.LEADER, Moment.SNAPSHOT, false, random));
    mix.add(of(Action.CUT_LINK, Target.ZOOKEEPER_LEADER, Moment.ANY, false, random));
    mix.add(of(Action.SIGTERM, Target.LEADER, Moment.SNAPSHOT, false, random));
    mix.add(of(Action.SIGTERM, Target.ZOOKEEPER_LEADER, Moment.ANY, false, random));
    mix.add(of(Action.KILL, Target.ALL_NODES, Moment.SNAPSHOT, true, random));
    mix.add(of(Action.KILL, Target.ALL_NODES, Moment.DELETION, true, random));
    mix.add(of(Action.OUTAGE, Target.STORAGE_NODE, Moment.ANY, false, random));
    mix.add(of(Action.RESTORE, Target.STORAGE_NODE, Moment.ANY, false, random));
    mix.add(of(Action.RESTORE, Target.STORAGE_NODE, Moment.SNAPSHOT, true, random));
    mix.add(of(Action.RESTORE, Target.LEADER_AND_STORAGE_NODE, Moment.ANY, true, random));
    mix.add(of(Action.RESTORE, Target.ALL_NODES, Moment.ANY, true, random));
    mix.add(of(Action.RESTORE, Target.ALL_NODES, Moment.SNAPSHOT, true, random));
    for (int i = 0; i < 3; i++) {
      mix.add(of(Action.CORRUPT, Target.STORAGE_NODE, Moment.ANY, false, random));
    }
    mix.add(of(Action.FREEZE, Target.LEADER, Moment.ANY, false, random));
    mix.add(of(Action.FREEZE, Target.LEADER, Moment.SNAPSHOT, false, random));
    mix.add(of(Action.FREEZE, Target.LEADER, Moment.DELETION, true, random));
    return mix;
  }

  private static Fault of(
      Action action, Target target, Moment moment, boolean brief, Random random) {
    // Around the ends of the lease and of the sessions. A dead process is restarted at once.
    int durationMs =
        switch (action) {
          case SIGSTOP, PARTITION, CUT_LINK -> random.nextInt(1_500, brief ? 4_500 : 7_000);
          // Around the time after which a broker gives up on its disk.
          case FREEZE -> brief ? random.nextInt(8_000, 11_000) : 0;
          case OUTAGE -> 40_000;
          case KILL, WIPE, SIGTERM, RESTORE, CORRUPT -> 0;
        };
    return new Fault(
        action, target, moment, brief, durationMs, random.nextInt(3), random.nextInt(100));
  }

  @Override
  public String toString() {
    return "%s %s%s%s"
        .formatted(
            action,
            target,
            moment == Moment.ANY ? "" : " during " + moment,
            brief ? " for " + durationMs + " ms" : "");
  }
}
