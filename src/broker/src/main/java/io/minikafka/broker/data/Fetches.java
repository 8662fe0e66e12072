package io.minikafka.broker.data;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Fetcher.Limits;
import java.util.List;
import java.util.function.Consumer;

/** Starts fetches, for every protocol. Call it on the connection's thread. */
public final class Fetches {
  private Fetches() {}

  /** Reads, waits for {@code minBytes} if necessary, and replies in the order of the positions. */
  public static void fetch(
      Session session,
      List<Position> positions,
      Limits limits,
      FetchEncoder encoder,
      Consumer<Reply<List<PartitionData>>> done) {
    run(session, positions, limits, encoder, done).start();
  }

  /** Like {@link #fetch}, but waits neither for new records nor for the bucket. */
  static void fetchNow(
      Session session,
      List<Position> positions,
      Limits limits,
      FetchEncoder encoder,
      Consumer<Reply<List<PartitionData>>> done) {
    run(session, positions, limits, encoder, done).neverWaiting().start();
  }

  private static FetchRun<List<PartitionData>> run(
      Session session,
      List<Position> positions,
      Limits limits,
      FetchEncoder encoder,
      Consumer<Reply<List<PartitionData>>> done) {
    long totalMaxBytes = 0;
    for (Position at : positions) {
      totalMaxBytes += at.maxBytes;
    }
    FetchPlan<List<PartitionData>> plan =
        plan(session, positions, limits, encoder, session.nextRotation(), totalMaxBytes);
    long waitNanos = positions.isEmpty() ? 0 : limits.waitNanos(session.data());
    return new FetchRun<>(plan, session, waitNanos, done);
  }

  /**
   * The caller may add positions between reads. {@code totalMaxBytes} is the sum of all positions'
   * byte limits, including those added later.
   */
  static FetchPlan<List<PartitionData>> plan(
      Session session,
      List<Position> positions,
      Limits limits,
      FetchEncoder encoder,
      int rotation,
      long totalMaxBytes) {
    Fetcher fetcher = new Fetcher(session, positions, limits, encoder, rotation, totalMaxBytes);
    return limits.api() == Fetcher.Api.KAFKA_FETCH
        ? new AdoptingFetch(fetcher, positions, session.readAhead)
        : fetcher;
  }
}
