package io.minikafka.broker.fetch;

import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.partition.Partition;
import io.minikafka.result.Result;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** One partition of a fetch request, with the progress that its {@link Fetcher} has made. */
public final class Position {
  final @Nullable Partition partition;
  final String topic;
  final boolean denied;
  final int lastEpoch;
  final long maxBytes;
  long offset;
  int leaderEpoch = LeaderEpochs.UNKNOWN;
  long wantedEnd = Long.MAX_VALUE;
  long seenEnd;
  long availableBytes;
  long records;
  boolean awaitsBucket;
  int seenDownloads;

  /**
   * {@code lastEpoch} is the log epoch of the client's last batch, or 0 if unknown. The log epoch
   * rises at every broker start and log truncation. {@code maxBytes} is unsigned.
   */
  public Position(Result<Target> located, long offset, int lastEpoch, int maxBytes) {
    this.partition = located instanceof Result.Done<Target>(var at) ? at.partition() : null;
    this.topic = located instanceof Result.Done<Target>(var at) ? at.topic().name() : "";
    this.denied = Locator.isDenied(located);
    this.offset = offset;
    this.lastEpoch = lastEpoch;
    this.maxBytes = Integer.toUnsignedLong(maxBytes);
  }

  Position(Cursor cursor) {
    this.partition = cursor.partition();
    this.topic = cursor.topic();
    this.denied = false;
    this.offset = cursor.offset();
    this.lastEpoch = 0;
    this.maxBytes = cursor.maxBytes();
  }

  /**
   * Sets the leader epoch that a Kafka client believes is current. An outdated epoch gets
   * LOG_TRUNCATED.
   */
  public Position inLeaderEpoch(int epoch) {
    leaderEpoch = epoch;
    return this;
  }

  /**
   * Makes the metrics ignore records at or after offset {@code end}, because the caller will not
   * send them.
   */
  public Position upTo(long end) {
    wantedEnd = end;
    return this;
  }

  /**
   * If the last read needed a download from the bucket, returns the partition's count of finished
   * downloads before that read. A change in the count means that the read is worth retrying.
   */
  public OptionalInt awaitedDownloads() {
    return awaitsBucket ? OptionalInt.of(seenDownloads) : OptionalInt.empty();
  }

  int maxBytes(int limit) {
    return (int) Math.min(maxBytes, limit);
  }
}
