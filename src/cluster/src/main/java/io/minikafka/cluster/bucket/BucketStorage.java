package io.minikafka.cluster.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.TransferLimits;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.cluster.ledger.CorruptEntryException;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.cluster.ledger.StorageProfile;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** One broker's connection to a cluster's storage in a bucket. Thread-safe. */
public final class BucketStorage implements AutoCloseable {
  private static final long RETRY_MS = 30;

  /**
   * See {@link StorageProfile#maxLogEntries}. Under light traffic each entry is an object of its
   * own, so a replay needs one request for each.
   */
  private static final int MAX_LOG_ENTRIES = 3_000;

  private static final int MAX_ROOT_BYTES = 60 << 10;

  private final ObjectStore store;
  private final Watermark watermark = new Watermark();
  private final Ledgers ledgers;
  private final RootStore rootStore;

  /**
   * Creates the connection without sending a request.
   *
   * @param writeIntervalMs the average time between the shared log's PUTs, unless they are large
   * @param requests must give each task a thread at once; writers and readers limit their own tasks
   */
  public BucketStorage(
      ConditionalBucket bucket,
      long writeIntervalMs,
      TransferLimits limits,
      Executor requests,
      LongSupplier nanoClock) {
    this(
        new ObjectStore(bucket, requests, new TimedHedging(requests, nanoClock), RETRY_MS),
        writeIntervalMs,
        new ObjectWindow(limits.objectsInFlight(), nanoClock),
        new SecureRandom());
  }

  BucketStorage(
      ObjectStore store, long writeIntervalMs, ObjectWindow window, RandomGenerator random) {
    var profile =
        new StorageProfile(
            EntryObject.MAX_DATA_BYTES, MILLISECONDS.toNanos(writeIntervalMs), MAX_LOG_ENTRIES);
    this.store = store;
    this.ledgers = new BucketLedgers(store, watermark, random, profile, window);
    this.rootStore = new BucketRootStore(store, watermark, random);
  }

  /** Whether the prefix holds a cluster's root record, or ledgers that have lost it. */
  public static boolean exists(Bucket bucket) throws IOException {
    return bucket.hasObjects(ObjectKeys.ROOT) || bucket.hasObjects(ObjectKeys.LEDGERS);
  }

  /**
   * Whether the root record is missing or corrupt, so that no broker could take over.
   *
   * @param directory the prefix of this storage's keys in {@code client}
   */
  public boolean hasLostRoot(ConditionalBucket client, String directory) throws IOException {
    byte[] root =
        client
            .read(directory + ObjectKeys.ROOT, MAX_ROOT_BYTES)
            .map(ConditionalBucket.Tagged::content)
            .orElse(new byte[0]);
    try {
      var _ = Envelope.decode(store, ObjectKeys.ROOT, root);
      return false;
    } catch (CorruptEntryException _) {
      return root.length < MAX_ROOT_BYTES;
    }
  }

  /** Tests write access by storing and deleting an object of the size of a full log object. */
  public void testWrite() throws IOException {
    store.bucket().put(ObjectKeys.WRITE_TEST, new byte[EntryObject.MAX_DATA_BYTES]);
    store.bucket().delete(ObjectKeys.WRITE_TEST);
  }

  public Ledgers ledgers() {
    return ledgers;
  }

  public RootStore rootStore() {
    return rootStore;
  }

  /**
   * Encodes this broker's {@link Watermark}, which says what the bucket is known to have stored, as
   * up to 250 ASCII characters. Never blocks.
   */
  public String watermark() {
    return watermark.encode();
  }

  /**
   * Merges in the {@link #watermark} of any broker. Data that it covers is reported as lost if the
   * bucket lacks it.
   */
  public void expect(String stored) {
    watermark.merge(stored);
  }

  /** Makes writes that are waiting for the bucket fail. It does not close the bucket. */
  @Override
  public void close() {
    store.close();
  }
}
