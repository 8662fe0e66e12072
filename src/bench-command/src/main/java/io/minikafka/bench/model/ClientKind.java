package io.minikafka.bench.model;

import java.util.Locale;

/** The client that produces and consumes. */
public enum ClientKind {
  /** The Java client, as applications use it. */
  API,
  /** Pre-encoded requests over a plain socket. */
  RAW;

  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the spelling that the command line accepts. */
  @Override
  public String toString() {
    return title();
  }
}
