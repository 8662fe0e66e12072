package io.minikafka.bench;

import static io.minikafka.bench.model.ClientKind.API;
import static io.minikafka.bench.model.ClientKind.RAW;

import io.minikafka.bench.model.ClientKind;
import io.minikafka.bench.model.Policy;
import java.util.List;
import java.util.Locale;

/** The experiments, each with the axes that apply unless the user overrides them. */
public enum Experiment {
  PRODUCE,
  CONSUME,
  LATENCY,
  FLUSH,
  SCALING,
  PARTITIONS,
  FLOOR,
  IDLE,
  PARKED,
  TAIL,
  START;

  private static final List<Integer> SIZES = List.of(100, 1_000, 10_000);
  private static final List<Integer> BATCHES = List.of(1, 10, 100, 1_000);
  private static final List<Integer> ONE = List.of(1);
  private static final List<Policy> EVERY_POLICY = List.of(Policy.values());
  private static final List<Policy> NO_FLUSH = List.of(Policy.NONE);

  String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns axes without any values. */
  public static Axes nothing() {
    List<Integer> none = List.of();
    return new Axes(List.of(), none, none, none, none, none, none, false, none, List.of());
  }

  /** The default axes of a full run. */
  public Axes full() {
    return switch (this) {
      case PRODUCE -> produce(List.of(API, RAW), SIZES, BATCHES, List.of(1, 5, 64), ONE, NO_FLUSH);
      case FLUSH -> produce(List.of(RAW), List.of(1_000), BATCHES, ONE, ONE, EVERY_POLICY);
      case SCALING ->
          produce(List.of(RAW), List.of(1_000), List.of(100), ONE, List.of(1, 2, 4, 8), NO_FLUSH);
      case CONSUME ->
          consume(
              SIZES,
              List.of(4 << 10, 16 << 10, 64 << 10, 256 << 10, 1 << 20, 4 << 20),
              List.of(1, 4));
      case LATENCY -> latency();
      case PARTITIONS, FLOOR, IDLE, PARKED, TAIL, START -> nothing();
    };
  }

  /** The default axes of a smoke test, which has a few points of every kind. */
  public Axes quick() {
    List<Integer> small = List.of(100);
    return switch (this) {
      case PRODUCE ->
          produce(List.of(API, RAW), small, List.of(1, 100), List.of(1, 5), ONE, NO_FLUSH);
      case FLUSH -> produce(List.of(RAW), small, List.of(10), ONE, ONE, EVERY_POLICY);
      case SCALING -> produce(List.of(RAW), small, List.of(100), ONE, List.of(1, 2), NO_FLUSH);
      case CONSUME -> consume(small, List.of(64 << 10), List.of(1, 2));
      case LATENCY -> latency();
      case PARTITIONS, FLOOR, IDLE, PARKED, TAIL, START -> nothing();
    };
  }

  private static Axes produce(
      List<ClientKind> clients,
      List<Integer> recordBytes,
      List<Integer> batchRecords,
      List<Integer> inFlight,
      List<Integer> producers,
      List<Policy> policies) {
    List<Integer> none = List.of();
    return new Axes(
        clients, recordBytes, batchRecords, none, inFlight, producers, none, false, none, policies);
  }

  private static Axes consume(
      List<Integer> recordBytes, List<Integer> fetchBytes, List<Integer> consumers) {
    List<Integer> none = List.of();
    return new Axes(
        List.of(API, RAW),
        recordBytes,
        none,
        fetchBytes,
        none,
        none,
        consumers,
        true,
        none,
        List.of());
  }

  /**
   * Only the record size is an axis. {@link Plan} has fixed combinations of rate, batch size and
   * flush policy.
   */
  private static Axes latency() {
    List<Integer> none = List.of();
    return new Axes(
        List.of(API), List.of(100), none, none, none, none, none, false, none, List.of());
  }
}
