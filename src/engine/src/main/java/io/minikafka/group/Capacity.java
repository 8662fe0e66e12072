package io.minikafka.group;

import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult.Refused;
import io.minikafka.limit.Holder;
import io.minikafka.limit.LimitUse;
import io.minikafka.limit.NameFamily;
import io.minikafka.limit.SharedLimit;
import io.minikafka.result.BrokerError;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what fits in the limits of all groups, and what is evicted to make space.
 *
 * <p>New groups of the largest {@link NameFamily} stop at three quarters of the memory. Other new
 * groups may use a further sixteenth, so an application that generates group names cannot lock them
 * out. The rest is left to existing groups. The limit on their number has such a reserve too.
 *
 * <p>The checks count evictable state as free, and {@link #finish} deletes it once an event has
 * used the space. A refused request or a dry run therefore deletes nothing.
 */
public final class Capacity {
  /** Keeps the tombstones of one event within one batch of the offsets log. */
  private static final long MAX_EXTRA_EVICTION_BYTES = 8 << 20;

  private static final String MAX_GROUPS = "minikafka.group.max-groups";
  private static final String MAX_BYTES = "minikafka.group.max-bytes";

  private final GroupTable table;
  private final GroupLimits limits;
  private final long wallMs;

  /** The setting whose limit has refused something during this event. */
  private @Nullable String refusedBy;

  Capacity(GroupTable table, long wallMs) {
    this.table = table;
    this.limits = table.limits;
    this.wallMs = wallMs;
  }

  /** Refuses a new group beyond the limit on their number. */
  public Optional<Refused> checkCount(String group) {
    if (table.groups.containsKey(group)) {
      return Optional.empty();
    }
    long excess = table.groups.size() + 1 - maxGroups(group);
    return excess <= 0 || evictable().count() >= excess
        ? Optional.empty()
        : refuse(MAX_GROUPS, "too many groups; the limit is %d".formatted(limits.maxGroups()));
  }

  /** Refuses growth that does not fit. A group may always stay as large as it is. */
  public Optional<Refused> checkMemory(String group, long moreBytes) {
    return whyNoMemory(group, moreBytes).flatMap(message -> refuse(MAX_BYTES, message));
  }

  /** Whether at least this much memory is still free for new groups. No warning is logged. */
  public boolean hasFreeForNewGroups(long bytes) {
    long missing = table.bytes() + bytes - newGroupBytes();
    return missing <= 0 || missing <= evictableBytes(evictable());
  }

  private Optional<String> whyNoMemory(String group, long moreBytes) {
    boolean isNew = !table.groups.containsKey(group);
    long more = moreBytes + (isNew ? Footprint.ofGroup(group) : 0);
    // The minimum that transactions keep must not shrink the reserve of existing groups.
    long exempt = isNew ? 0 : table.transactions.keptBytes();
    long excess = table.bytes() - exempt + more - limits.maxBytes();
    long excessForNew = isNew ? table.bytes() + 1 - newGroupBytes(group) : 0;
    if (more <= 0 || (excess <= 0 && excessForNew <= 0)) {
      return Optional.empty();
    }
    long evictable = evictableBytes(evictable().filter(other -> !other.name.equals(group)));
    if (excessForNew > evictable) {
      return Optional.of(
          "no memory for a new group: the rest of the %d bytes is reserved for other groups; delete unused groups, lower minikafka.group.offsets-retention-ms, or increase the heap and minikafka.group.max-bytes"
              .formatted(limits.maxBytes()));
    }
    return excess <= evictable
        ? Optional.empty()
        : Optional.of(
            "group memory limit of %d bytes reached; delete unused groups, or increase the heap and minikafka.group.max-bytes"
                .formatted(limits.maxBytes()));
  }

  /** Members of existing groups can use the reserve even if offsets have filled it. */
  public Optional<Refused> checkMembers(String group, long moreBytes) {
    return table.groups.containsKey(group) && table.memberBytes() + moreBytes <= reserveBytes()
        ? Optional.empty()
        : checkMemory(group, moreBytes);
  }

  private Optional<Refused> refuse(String setting, String message) {
    refusedBy = setting;
    return Checks.refuse(BrokerError.LIMIT_REACHED, message);
  }

  /**
   * The share of the space for new groups that eviction cannot free. At 1, those of the largest
   * family are refused.
   */
  double usage() {
    List<Group> evictable = evictable().toList();
    return Math.max(
        (double) (table.groups.size() - evictable.size()) / limits.maxGroups(),
        (double) (table.bytes() - evictableBytes(evictable.stream())) / newGroupBytes());
  }

  Stream<LimitUse> highUse() {
    return LimitUse.ifHigh(
        usage(), () -> table.findLargestFamily().asHolder(SharedLimit.GROUPS, nearestSetting()));
  }

  private String nearestSetting() {
    double byCount = (double) table.groups.size() / limits.maxGroups();
    return byCount > (double) table.bytes() / newGroupBytes() ? MAX_GROUPS : MAX_BYTES;
  }

  private Holder holder(String setting) {
    return table.largestFamily.get().asHolder(SharedLimit.GROUPS, setting);
  }

  /** Runs at the end of an event. */
  void finish(EventContext context) {
    if (refusedBy != null) {
      context.tell(new GroupNews.RefusedAtLimit(holder(refusedBy)));
    }
    evict(context);
  }

  /** Evicts only if the event added state. */
  private void evict(EventContext context) {
    boolean created = table.groups.size() > context.groupsBefore;
    if (table.bytes() <= context.bytesBefore && !created) {
      return;
    }
    long targetBytes = created ? newGroupBytes(table.newestGroup) : limits.maxBytes();
    long targetGroups = created ? maxGroups(table.newestGroup) : maxGroupsWithReserve();
    if (isWithin(targetBytes, targetGroups)) {
      return;
    }
    long leastBytes = context.bytesBefore - MAX_EXTRA_EVICTION_BYTES;
    Holder holder = holder(nearestSetting());
    for (Group group : table.eviction.sorted(evictable(), context.wallMs)) {
      if (isWithin(targetBytes, targetGroups) || table.bytes() <= leastBytes) {
        break;
      }
      context.tell(
          new GroupNews.GroupEvicted(
              group.name, group.offsets.commits.size(), group.lastUsedMs(), holder));
      group.delete(context);
    }
    new TransactionRules(context)
        .lifecycle()
        .evictSurplus(table.bytes() - Math.max(targetBytes, leastBytes));
  }

  private boolean isWithin(long bytes, long groups) {
    return table.bytes() <= bytes && table.groups.size() <= groups;
  }

  /**
   * Groups without members that have no offsets, or only offsets past their retention, except the
   * queues that the {@link EvictionPolicy} protects.
   */
  private Stream<Group> evictable() {
    return table.groups.values().stream()
        .filter(group -> isAbandoned(group) || (!group.isInUse() && group.offsets.isEmpty()))
        .filter(group -> table.transactions.ofGroup(group.name).isEmpty())
        .filter(group -> !table.eviction.protects(group));
  }

  boolean isAbandoned(Group group) {
    return !group.isInUse() && wallMs - group.lastUsedMs() >= limits.offsetsRetentionMs();
  }

  private long evictableBytes(Stream<Group> groups) {
    return groups.mapToLong(Group::storedBytes).sum() + table.transactions.surplusBytes();
  }

  private long reserveBytes() {
    return limits.maxBytes() / 4;
  }

  private long newGroupBytes() {
    return limits.maxBytes() - reserveBytes();
  }

  /** The memory use at which this group is no longer created. */
  private long newGroupBytes(String group) {
    return table.bytes() < newGroupBytes() || isOfLargestFamily(group)
        ? newGroupBytes()
        : newGroupBytes() + limits.maxBytes() / 16;
  }

  /** The number of groups at which this group is no longer created. */
  private long maxGroups(String group) {
    return table.groups.size() < limits.maxGroups() || isOfLargestFamily(group)
        ? limits.maxGroups()
        : maxGroupsWithReserve();
  }

  private long maxGroupsWithReserve() {
    return (long) limits.maxGroups() + limits.reserveGroups();
  }

  private boolean isOfLargestFamily(String group) {
    return table.largestFamily.get().contains(group);
  }
}
