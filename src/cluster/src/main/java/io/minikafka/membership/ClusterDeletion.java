package io.minikafka.membership;

/**
 * One step of deleting a cluster ID that shares the storage nodes and has no running broker.
 *
 * @param ledgers what the cluster had when the step began
 * @param lastLeaderMs when it last had a leader; 0 if that is unknown
 * @param deleted whether nothing of it is left
 * @param deployment its owner; empty if it has no identity
 */
public record ClusterDeletion(
    LedgerTotal ledgers, long lastLeaderMs, boolean deleted, String deployment) {}
