package io.minikafka.registry;

/** What a new version must have in common with earlier ones. The names are stored. */
public enum CompatibilityLevel {
  NONE,
  BACKWARD,
  BACKWARD_TRANSITIVE,
  FORWARD,
  FORWARD_TRANSITIVE,
  FULL,
  FULL_TRANSITIVE;

  boolean newReadsOld() {
    return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
  }

  boolean oldReadsNew() {
    return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
  }

  boolean isTransitive() {
    return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
  }
}
