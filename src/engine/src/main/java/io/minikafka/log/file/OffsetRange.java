package io.minikafka.log.file;

/** Offsets {@code from} … {@code to} − 1. */
public record OffsetRange(long from, long to) {
  public boolean holds(long offset) {
    return from <= offset && offset < to;
  }
}
