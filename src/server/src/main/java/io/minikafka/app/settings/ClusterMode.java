package io.minikafka.app.settings;

import io.minikafka.bucket.BucketLocation;
import io.minikafka.cluster.member.bucket.BucketElection;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells a cluster on a bucket from one with storage nodes, and has the defaults that differ. */
public final class ClusterMode {
  public static final String PEERS = "minikafka.cluster.peers";
  public static final String BUCKET_URL = "minikafka.bucket.url";
  public static final String SESSION_TIMEOUT = "minikafka.cluster.session-timeout-ms";

  private ClusterMode() {}

  /** The names of the settings that a cluster's brokers must agree on. */
  public static List<String> sharedSettings() {
    return Setting.ALL.values().stream()
        .filter(setting -> setting.method().isAnnotationPresent(Shared.class))
        .map(Setting::name)
        .toList();
  }

  public static boolean isOnBucket(BrokerSettings settings) {
    return isBucket(settings.cluster().peers().orElse(""));
  }

  public static boolean isBucket(String peers) {
    return BucketLocation.resembles(peers);
  }

  /** Earlier releases accepted shorter ones, so those are raised and not refused. */
  public static String sessionTimeoutOnBucket(String value) {
    return value.matches("[0-9]{1,9}")
        ? "" + Math.max(Long.parseLong(value), BucketElection.MIN_TIMEOUT_MS)
        : value;
  }

  /** Null if the setting has its usual default. */
  public static @Nullable String defaultOnBucket(String name, String peers) {
    return switch (name) {
      case BUCKET_URL -> peers;
      case SESSION_TIMEOUT -> "" + ClusterMarker.DEFAULT_TIMEOUT_MS;
      case "minikafka.cluster.snapshot-bytes", "minikafka.cluster.active-bytes" -> "268435456";
      default -> null;
    };
  }
}
