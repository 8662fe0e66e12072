package io.minikafka.partition;

import io.minikafka.partition.admin.DamagedRange;
import io.minikafka.partition.admin.DeletionOutlook;
import io.minikafka.partition.admin.LogCheck;
import io.minikafka.partition.admin.LogMaintenance;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.partition.admin.SegmentDescription;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reports the disk usage and corruption that a test sets. It has no segments. */
public final class FakeMaintenance implements LogMaintenance {
  public volatile Optional<LogStats> stats = Optional.empty();
  public volatile List<DamagedRange> damage = List.of();

  @Override
  public Optional<LogStats> stats() {
    return stats;
  }

  @Override
  public List<DamagedRange> damage() {
    return damage;
  }

  @Override
  public List<SegmentDescription> segments(long from, int limit) {
    return List.of();
  }

  @Override
  public DeletionOutlook deletionOutlook(long offset) {
    return DeletionOutlook.NONE;
  }

  @Override
  public LogCheck check() {
    return LogCheck.NOTHING;
  }

  @Override
  public LogCheck scrub(long from) {
    return LogCheck.NOTHING;
  }

  @Override
  public int epoch() {
    return 0;
  }

  @Override
  public OptionalLong findFinished(long needed) {
    return OptionalLong.empty();
  }

  @Override
  public boolean announceFinished(long needed, int epoch) {
    return false;
  }

  @Override
  public void deleteAnnounced() {}
}
