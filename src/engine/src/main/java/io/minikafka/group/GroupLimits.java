package io.minikafka.group;

import io.minikafka.group.config.GroupConfig;

/**
 * The bounds of groups. Each refusal names the bound it hit. Immutable.
 *
 * @param maxGroups groups that have members or commits, in the whole broker
 * @param reserveGroups how many more may be created outside the largest family of names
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
 * @param defaults the configs of a group that has none of its own
 */
public record GroupLimits(
    int maxGroups,
    int reserveGroups,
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
    boolean strictRetention,
    GroupConfig defaults) {

  public GroupLimits {
    if (minSessionMs < 3 || maxSessionMs < minSessionMs) {
      throw new IllegalArgumentException(
          "invalid session timeout range: %d to %d ms".formatted(minSessionMs, maxSessionMs));
    }
  }
}
