package io.minikafka.bench.model;

import io.minikafka.Counted;
import java.util.List;
import java.util.Optional;

/**
 * One combination of parameters to measure. It results in one row, or in two that are measured in
 * alternation. Immutable.
 */
public sealed interface Point {
  /** A short description for progress messages. */
  String inWords();

  /** The baseline that this point is compared with; empty if none does similar work. */
  default Optional<FloorKey> floor() {
    return Optional.empty();
  }

  /** Returns a row with this point's parameters and no results yet. */
  Row.Builder row();

  private static Row.Builder newRow(String experiment) {
    return Row.builder().text(Column.EXPERIMENT, experiment).text(Column.SYSTEM, "minikafka");
  }

  private static Row.Builder producerRow(
      String experiment, ClientKind client, ProduceShape shape, int producers, Policy policy) {
    return newRow(experiment)
        .text(Column.CLIENT, client.title())
        .count(Column.RECORD_BYTES, shape.recordBytes())
        .count(Column.BATCH_RECORDS, shape.batchRecords())
        .count(Column.FRAME_BYTES, shape.frameBytes())
        .count(Column.PRODUCERS, producers)
        .count(Column.IN_FLIGHT, shape.inFlight())
        .text(Column.FLUSH_POLICY, policy.title());
  }

  /**
   * Measures the throughput of producers that send as fast as they can.
   *
   * @param experiment produce, flush or scaling
   * @param partitions either the number of producers, or 1 if they share a partition
   */
  record Produce(
      String experiment,
      ClientKind client,
      ProduceShape shape,
      int producers,
      int partitions,
      Policy policy)
      implements Point {
    /** Returns a point in which each producer has its own partition. */
    public static Produce apart(
        String experiment, ClientKind client, ProduceShape shape, int producers, Policy policy) {
      return new Produce(experiment, client, shape, producers, producers, policy);
    }

    @Override
    public String inWords() {
      return "%s %s: %s × %d B, %s%s, %d in flight, flush %s"
          .formatted(
              experiment,
              client.title(),
              Counted.of(shape.batchRecords(), "record"),
              shape.recordBytes(),
              Counted.of(producers, "producer"),
              partitions < producers ? " into one partition" : "",
              shape.inFlight(),
              policy.title());
    }

    @Override
    public Optional<FloorKey> floor() {
      return Optional.of(
          policy.produceFloor(Math.toIntExact(shape.frameBytes()), shape.inFlight()));
    }

    @Override
    public Row.Builder row() {
      return producerRow(experiment, client, shape, producers, policy)
          .count(Column.PARTITIONS, partitions);
    }
  }

  /**
   * Measures the throughput of consumers that each read their own partition as fast as they can.
   *
   * @param group whether a consumer group assigns the partitions
   */
  record Consume(ClientKind client, int recordBytes, int fetchBytes, int consumers, boolean group)
      implements Point {
    @Override
    public String inWords() {
      return "consume %s: %d B records, fetches of %d B, %s%s"
          .formatted(
              client.title(),
              recordBytes,
              fetchBytes,
              Counted.of(consumers, "consumer"),
              group ? " in a group" : "");
    }

    @Override
    public Optional<FloorKey> floor() {
      return Optional.of(FloorKey.source(fetchBytes));
    }

    @Override
    public Row.Builder row() {
      return newRow("consume")
          .text(Column.CLIENT, client.title())
          .count(Column.RECORD_BYTES, recordBytes)
          .count(Column.FETCH_BYTES, fetchBytes)
          .count(Column.CONSUMERS, consumers)
          .count(Column.GROUP, group ? 1 : 0)
          .text(Column.FLUSH_POLICY, Policy.NONE.title());
    }
  }

  /** Measures the time from a record's scheduled send until a consumer receives it. */
  record Latency(int recordsPerSecond, ProduceShape shape, Policy policy) implements Point {
    @Override
    public String inWords() {
      return "latency: %d records/s of %d B in batches of %d, flush %s"
          .formatted(recordsPerSecond, shape.recordBytes(), shape.batchRecords(), policy.title());
    }

    @Override
    public Optional<FloorKey> floor() {
      return Optional.of(policy.latencyFloor(Math.toIntExact(shape.frameBytes())));
    }

    @Override
    public Row.Builder row() {
      return producerRow("latency", ClientKind.API, shape, 1, policy)
          .count(Column.CONSUMERS, 1)
          .count(Column.RATE_PER_S, recordsPerSecond);
    }
  }

  /**
   * Compares the throughput of busy connections with and without many idle ones.
   *
   * @param connections the number of idle connections, which another process holds
   * @param busy the number of connections that send one record at a time
   */
  record Idle(int connections, int busy) implements Point {
    public static final ProduceShape SHAPE = new ProduceShape(100, 1, 1);

    @Override
    public String inWords() {
      return "idle: %s, %d busy".formatted(Counted.of(connections, "idle connection"), busy);
    }

    @Override
    public Row.Builder row() {
      return producerRow("idle", ClientKind.RAW, SHAPE, busy, Policy.NONE);
    }
  }

  /** Compares the CPU use of an idle broker with and without waiting fetches. */
  record Parked(int fetches) implements Point {
    @Override
    public String inWords() {
      return "parked: CPU use with %d waiting fetches".formatted(fetches);
    }

    @Override
    public Row.Builder row() {
      return newRow("parked").text(Column.CLIENT, ClientKind.RAW.title());
    }
  }

  /** Compares end-to-end latency with and without a concurrent reader of old data. */
  record Tail(int recordsPerSecond, int readMegabytesPerSecond) implements Point {
    public Latency latency() {
      ProduceShape shape = new ProduceShape(100, 1, ProduceShape.DEFAULT_IN_FLIGHT);
      return new Latency(recordsPerSecond, shape, Policy.NONE);
    }

    @Override
    public String inWords() {
      return "tail: %d records/s with a cold reader at %d MB/s"
          .formatted(recordsPerSecond, readMegabytesPerSecond);
    }

    @Override
    public Row.Builder row() {
      return latency().row().text(Column.EXPERIMENT, "tail");
    }
  }

  /** Keyed records over many partitions, with every setting at its default. */
  record Partitions(int partitions, int recordBytes, int recordsPerSecond) implements Point {
    public static final List<Integer> COUNTS = List.of(1, 16, 100, 1_000);
    public static final int RECORD_BYTES = 1_000;
    public static final int RECORDS_PER_S = 5_000;

    public Partitions(int partitions) {
      this(partitions, RECORD_BYTES, RECORDS_PER_S);
    }

    public ProduceShape shape() {
      return new ProduceShape(recordBytes, 1, ProduceShape.DEFAULT_IN_FLIGHT);
    }

    @Override
    public String inWords() {
      return "partitions: keyed %d B records into %s"
          .formatted(recordBytes, Counted.of(partitions, "partition"));
    }

    @Override
    public Row.Builder row() {
      return newRow("partitions")
          .count(Column.RECORD_BYTES, recordBytes)
          .count(Column.PARTITIONS, partitions);
    }
  }

  /** Measures the time from the launch of a broker until it is ready. */
  record Start(int starts) implements Point {
    @Override
    public String inWords() {
      return "start: " + Counted.of(starts, "broker start");
    }

    @Override
    public Row.Builder row() {
      return newRow("start");
    }
  }

  /** Measures only a baseline. */
  record Floor(FloorKey key) implements Point {
    @Override
    public String inWords() {
      return "floor: " + key.inWords();
    }

    @Override
    public Row.Builder row() {
      return newRow("floor")
          .text(Column.SYSTEM, "machine")
          .text(Column.CLIENT, "nio")
          .count(Column.FRAME_BYTES, key.frameBytes())
          .count(Column.IN_FLIGHT, key.window())
          .text(Column.FLOOR, key.inWords());
    }
  }
}
