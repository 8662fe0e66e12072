package io.minikafka.bucket.provider;

import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketLocation;
import io.minikafka.bucket.IfMatchBucket;
import io.minikafka.bucket.PacedBucket;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.azure.AzureApi;
import io.minikafka.bucket.gcs.GcsApi;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.s3.S3Api;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;

/** Opens buckets. A provider's classes are loaded only when a URL names it. */
public final class Buckets {
  public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  private Buckets() {}

  /**
   * Checks the settings and reads the files that they name, but sends no request.
   *
   * @param url see {@link BucketLocation}
   * @param environment the process's variables
   * @throws IllegalArgumentException with one line that names the bad setting
   */
  public static BucketClient open(String url, Map<String, String> environment) {
    return open(url, environment, IDLE_TIMEOUT, new RequestCounters());
  }

  /** A further client of one process, which adds its requests to the counters of the first. */
  public static BucketClient open(
      String url, Map<String, String> environment, Duration idleTimeout, RequestCounters counters) {
    BucketClient client =
        open(url, new ClientOptions(environment, Clock.systemUTC(), idleTimeout, counters));
    boolean isS3 = BucketLocation.parse(url).provider() == BucketLocation.Provider.S3;
    return new PacedBucket(isS3 ? new IfMatchBucket(client) : client);
  }

  /** The provider's client alone, without {@link PacedBucket} and {@link IfMatchBucket}. */
  public static BucketClient open(String url, ClientOptions options) {
    BucketLocation location = BucketLocation.parse(url);
    return switch (location.provider()) {
      case AZURE -> AzureApi.open(location, options);
      case S3 -> S3Api.open(location, options);
      case GOOGLE -> GcsApi.open(location, options);
    };
  }
}
