package io.minikafka.membership.node;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Decides whether a storage node performs all its roles. Threads as for {@link RoleWatch}. */
public final class StorageRoles {
  public static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
  private static final Duration STALL = Duration.ofSeconds(10);
  private static final int STALL_CHECKS = (int) STALL.dividedBy(CHECK_INTERVAL);
  private static final String STARTING = "is starting";

  private final RoleWatch writes = new RoleWatch(STALL_CHECKS);
  private final RoleWatch reads = new RoleWatch(STALL_CHECKS);
  private final RoleWatch votes = new RoleWatch(STALL_CHECKS);
  private final List<RoleWatch> required;
  private volatile Optional<String> problem = Optional.of(STARTING);

  public StorageRoles(boolean isVoter) {
    required = isVoter ? List.of(writes, reads, votes) : List.of(writes, reads);
  }

  /** The bookie has fsynced a write. */
  public RoleWatch writes() {
    return writes;
  }

  /** The bookie has completed a read. */
  public RoleWatch reads() {
    return reads;
  }

  /** The ZooKeeper peer has logged a transaction. */
  public RoleWatch votes() {
    return votes;
  }

  /**
   * Call once per {@link #CHECK_INTERVAL}.
   *
   * @param inQuorum whether a voter leads ZooKeeper or has caught up with its leader
   */
  public void check(boolean inQuorum) {
    required.forEach(RoleWatch::check);
    if (writes.isStalled()) {
      problem = stalled("completed a write");
    } else if (reads.isStalled()) {
      problem = stalled("completed a read");
    } else if (required.contains(votes) && !inQuorum) {
      problem = Optional.of("is not in ZooKeeper's quorum");
    } else if (votes.isStalled()) {
      problem = stalled("logged a ZooKeeper transaction");
    } else if (!required.stream().allMatch(RoleWatch::hasStarted)) {
      problem = Optional.of(STARTING);
    } else {
      problem = Optional.empty();
    }
  }

  private static Optional<String> stalled(String what) {
    return Optional.of("has not %s for %d s".formatted(what, STALL.toSeconds()));
  }

  /** As of the last check, as a phrase that follows the node's name. */
  public Optional<String> problem() {
    return problem;
  }
}
