package io.minikafka.log.recoverypoint.store;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.bucket.ConditionalWrites;
import io.minikafka.text.PropertiesText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The object {@code cluster/state}, which says that a cluster keeps its log under this prefix, so
 * that the recovery point may lack acknowledged writes. A takeover and a restore each replace it by
 * its ETag, so only one of them continues from a stop.
 *
 * <p>It is stored as Java properties, of which readers ignore unknown ones. Without this object,
 * the only generation with a root record counts as active.
 *
 * <p>{@code ClusterRetirement} decides when a restore may take the prefix from a cluster.
 *
 * @param generation names the directory of the cluster's objects; each restore starts a new one
 * @param clusterId empty until a broker has taken over a restored cluster
 * @param timeoutMs within which a running leader changes its lease
 * @param etag of the version that a write replaces; null if there is none
 */
public record ClusterMarker(
    State state,
    int generation,
    String clusterId,
    long takeovers,
    long timeoutMs,
    @Nullable String etag) {
  public static final long DEFAULT_TIMEOUT_MS = 8_000;

  private static final String DIRECTORY = "cluster/";
  private static final String KEY = DIRECTORY + "state";
  private static final int MAX_BYTES = 16 << 10;

  /** The names are stored. */
  public enum State {
    /** A restore into the generation has begun. */
    RESTORING,
    /** The log may have writes that the recovery point lacks. */
    ACTIVE,
    /** The recovery point has every acknowledged write. */
    STOPPED,
    /** A restore has given the prefix to a single broker or to a cluster with storage nodes. */
    RETIRED
  }

  public static String directory(int generation) {
    return DIRECTORY + generation + "/";
  }

  public static String leaseKey(int generation) {
    return directory(generation) + "lease";
  }

  /** Whether brokers may join the generation. */
  public boolean isLive() {
    return state == State.ACTIVE || state == State.STOPPED;
  }

  public ClusterMarker with(State next) {
    return new ClusterMarker(next, generation, clusterId, takeovers, timeoutMs, etag);
  }

  /** Empty if the prefix has never had such a cluster. */
  public static Optional<ClusterMarker> read(ConditionalBucket bucket) throws IOException {
    Optional<Tagged> object = bucket.read(KEY, MAX_BYTES);
    if (object.isEmpty()) {
      return infer(bucket);
    }
    try {
      Properties fields = PropertiesText.decode(object.get().content());
      return Optional.of(
          new ClusterMarker(
              State.valueOf(fields.getProperty("state", "")),
              Integer.parseInt(fields.getProperty("generation")),
              fields.getProperty("cluster-id", ""),
              Long.parseLong(fields.getProperty("takeovers")),
              Long.parseLong(fields.getProperty("timeout-ms")),
              object.get().etag()));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s/%s is corrupt or was written by a newer minikafka".formatted(bucket, KEY), e);
    }
  }

  /** The loss of the object must not make a cluster's log look unused. */
  private static Optional<ClusterMarker> infer(ConditionalBucket bucket) throws IOException {
    List<Integer> used = new ArrayList<>();
    for (int generation : generations(bucket)) {
      if (bucket.read(directory(generation) + "root", 1).isPresent()) {
        used.add(generation);
      }
    }
    if (used.size() > 1) {
      throw new IOException(
          "%s/%s is missing, and any of the generations %s may be the current one"
              .formatted(bucket, KEY, used));
    }
    return used.stream()
        .findFirst()
        .map(generation ->
            new ClusterMarker(State.ACTIVE, generation, "", 0, DEFAULT_TIMEOUT_MS, null));
  }

  /** Those that have objects. */
  public static List<Integer> generations(Bucket bucket) throws IOException {
    List<Integer> found = new ArrayList<>();
    new Prefix(bucket)
        .list(
            DIRECTORY,
            true,
            name -> {
              if (name.matches("[1-9][0-9]{0,8}")) {
                found.add(Integer.valueOf(name));
              }
            });
    return found;
  }

  /**
   * Returns the stored marker.
   *
   * @throws IOException also if the object has changed since it was read
   */
  public ClusterMarker write(ConditionalBucket bucket) throws IOException {
    Properties fields = new Properties();
    fields.setProperty("state", state.name());
    fields.setProperty("generation", Integer.toString(generation));
    fields.setProperty("cluster-id", clusterId);
    fields.setProperty("takeovers", Long.toString(takeovers));
    fields.setProperty("timeout-ms", Long.toString(timeoutMs));
    fields.setProperty("nonce", UUID.randomUUID().toString());
    byte[] content = PropertiesText.encode(fields);
    String stored =
        ConditionalWrites.put(bucket, KEY, etag, content)
            .orElseThrow(() ->
                new BucketException(
                    BucketException.Kind.UNAVAILABLE,
                    "another broker or restore has just changed %s/%s".formatted(bucket, KEY)));
    return new ClusterMarker(state, generation, clusterId, takeovers, timeoutMs, stored);
  }
}
