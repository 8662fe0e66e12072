package io.minikafka.registry;

/** Selects by soft deletion. A subject is deleted when all of its versions are. */
public enum Scope {
  LIVE,
  ALL,
  DELETED;

  boolean includes(boolean deleted) {
    return this == ALL || deleted == (this == DELETED);
  }
}
