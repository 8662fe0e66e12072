package io.minikafka.frontend.kafka;

/**
 * The Kafka release that the broker reports to tools, which enable features by it. It is the newest
 * one whose default feature levels the broker has: later releases add streams groups.
 */
public final class KafkaRelease {
  public static final String NAME = "4.0-IV3";

  /** The level of the feature metadata.version that stands for {@link #NAME}. */
  static final short METADATA_VERSION = 25;

  private KafkaRelease() {}
}
