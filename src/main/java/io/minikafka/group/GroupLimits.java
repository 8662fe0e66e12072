package io.minikafka.group;

/**
 * The bounds of groups. Each refusal names the bound it hit. Immutable.
 *
 * @param maxGroups groups that have members or commits, in the whole broker
 * @param maxMembers members of one group, joining ones included
 * @param maxTopics topics in one member's subscription
 * @param maxNameLength characters of a group's, member's or instance's name
 * @param maxMetadataBytes UTF-8 bytes of a commit's metadata
 * @param minSessionMs shortest session; also the shortest rebalance timeout
 * @param maxSessionMs longest session; also the longest rebalance timeout
 * @param joinWindowMs how long joins are gathered into one rebalance; 0: each is one
 * @param offsetsRetentionMs how long an empty group's commits are kept at least
 * @param maxRebalances how many past rebalances of each group are remembered
 * @param maxBytes of the heap that commits and members of all groups may take
 * @param strictRetention whether commits past their retention expire even if their records exist
 */
public record GroupLimits(
    int maxGroups,
    int maxMembers,
    int maxTopics,
    int maxNameLength,
    int maxMetadataBytes,
    int minSessionMs,
    int maxSessionMs,
    int joinWindowMs,
    long offsetsRetentionMs,
    int maxRebalances,
    long maxBytes,
    boolean strictRetention) {

  /** What applies when nothing is set. */
  public static final GroupLimits DEFAULTS =
      new GroupLimits(
          10_000,
          1_000,
          1_000,
          200,
          4096,
          100,
          30 * 60 * 1000,
          50,
          7L * 24 * 3600 * 1000,
          20,
          1L << 30);

  public GroupLimits(
      int maxGroups,
      int maxMembers,
      int maxTopics,
      int maxNameLength,
      int maxMetadataBytes,
      int minSessionMs,
      int maxSessionMs,
      int joinWindowMs,
      long offsetsRetentionMs,
      int maxRebalances,
      long maxBytes) {
    this(
        maxGroups,
        maxMembers,
        maxTopics,
        maxNameLength,
        maxMetadataBytes,
        minSessionMs,
        maxSessionMs,
        joinWindowMs,
        offsetsRetentionMs,
        maxRebalances,
        maxBytes,
        false);
  }

  public GroupLimits {
    if (minSessionMs < 3 || maxSessionMs < minSessionMs) {
      throw new IllegalArgumentException(
          "invalid session timeout range: %d to %d ms".formatted(minSessionMs, maxSessionMs));
    }
    if (maxGroups < 1 || maxMembers < 1 || maxTopics < 1 || maxNameLength < 1) {
      throw new IllegalArgumentException("a count limit is below 1");
    }
    if (maxMetadataBytes < 0 || joinWindowMs < 0 || offsetsRetentionMs < 0 || maxRebalances < 0) {
      throw new IllegalArgumentException("a limit is negative");
    }
  }
}
