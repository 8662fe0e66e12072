package io.minikafka.group.classic;

/** The phase of a classic group. */
public enum ClassicState {
  EMPTY,
  /** Waiting for the members to join. */
  PREPARING_REBALANCE,
  /** Waiting for the leader's assignment. */
  COMPLETING_REBALANCE,
  STABLE
}
