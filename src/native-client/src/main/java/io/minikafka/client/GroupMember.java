package io.minikafka.client;

/**
 * A snapshot of a consumer's group membership, for diagnostics.
 *
 * @param member the member id; empty before a join, and between an eviction and the next join
 * @param instance the static member's name; empty for a dynamic member
 * @param generation the latest group generation that this member has seen; 0 before it joins
 * @param joined whether the member is in the group with an unexpired session
 */
public record GroupMember(
    String group, String member, String instance, long generation, boolean joined) {}
