package io.minikafka.log.recoverypoint;

import io.minikafka.bucket.Bucket;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells a restore whether its recovery point has every acknowledged write, so that group members
 * and transactions can continue. That holds from a clean stop until any broker serves this data.
 *
 * <ol>
 *   <li>After its last head, a stopping broker notes the stop in {@code meta/clean-stop}, and PUTs
 *       {@code stop/HEAD.clean}.
 *   <li>Whoever continues from that head, on the volume or by a restore, PUTs {@code
 *       stop/HEAD.resumed} before it serves. A DELETE would not do, because a PUT can arrive late.
 *   <li>A restore has lost nothing if, after its claim, it finds only the first object.
 * </ol>
 *
 * <p>A broker must also start while the bucket is down. It then fences its clients as a restore
 * does, so no session of the clean point gets an acknowledgement that the point lacks.
 *
 * <p>Each of the two objects holds one zero byte. All methods block.
 */
public final class CleanStop {
  /** An i64: {@link #STOPPED}, {@link #RUNNING}, or the leader epoch of a lossless restore. */
  public static final String META_NAME = "clean-stop";

  private static final long STOPPED = -1;
  private static final long RUNNING = 0;
  private static final String DIRECTORY = "stop/";
  private static final String CLEAN = ".clean";
  private static final String RESUMED = ".resumed";

  private static final System.Logger LOG = System.getLogger(CleanStop.class.getName());

  private final Prefix prefix;
  private final MetaStore meta;

  /** Another directory has taken the prefix, or it was emptied. */
  public static final class NotOwnerException extends IOException {
    private static final long serialVersionUID = 1;

    private NotOwnerException(Bucket bucket) {
      super("this broker does not own " + bucket);
    }
  }

  public CleanStop(Bucket bucket, MetaStore meta) {
    this.prefix = new Prefix(bucket);
    this.meta = meta;
  }

  /** Step 1. Call it after the last recovery point, if nothing can be acknowledged any more. */
  public void publish() throws IOException {
    OwnerKey head = ownHead();
    store(meta, STOPPED);
    put(head, CLEAN);
    try {
      // In key order, which deletes a head's CLEAN before its RESUMED.
      for (String old : list(prefix.bucket(), DIRECTORY)) {
        if (old.compareTo(key(head)) < 0) {
          prefix.bucket().delete(old);
        }
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "The next stop deletes the objects of earlier stops", e);
    }
  }

  /** Whether the bucket may still say that this directory has stopped. */
  public static boolean isPublished(MetaStore meta) {
    return load(meta) == STOPPED;
  }

  /** Step 2, on the volume. If it fails or is late, the caller must fence its clients. */
  public void revoke() throws IOException {
    put(ownHead(), RESUMED);
    // A restore that has missed the PUT has claimed the prefix by now.
    var _ = ownHead();
  }

  /** Call once the stop is revoked, or the clients are durably fenced. */
  public static void forget(MetaStore meta) throws IOException {
    store(meta, RUNNING);
  }

  /** Steps 2 and 3. Call it after the claim, if the latest head's point was restored unchanged. */
  public void onRestored(OwnerKey head, int leaderEpoch) throws IOException {
    if (list(prefix.bucket(), key(head)).equals(List.of(key(head) + CLEAN))) {
      put(head, RESUMED);
      store(meta, leaderEpoch);
    }
  }

  /** Whether the restore that started this leader epoch has lost nothing. */
  public static boolean wasLossless(MetaStore meta, int leaderEpoch) {
    return load(meta) == leaderEpoch;
  }

  /**
   * Whether the prefix has no owner, or one that has acknowledged nothing since its last head.
   *
   * @param published requires step 1, which release 0.4.0 and a restore do not perform
   */
  public static boolean hasStopped(Bucket bucket, boolean published) throws IOException {
    var current = new Prefix(bucket).currentHead();
    if (current.isEmpty()) {
      return true;
    }
    String key = key(current.get().getKey());
    List<String> marks = list(bucket, key);
    return current.get().getValue().released()
        && !marks.contains(key + RESUMED)
        && (!published || marks.contains(key + CLEAN));
  }

  private OwnerKey ownHead() throws IOException {
    List<OwnerKey> heads = prefix.heads();
    if (heads.isEmpty() || !new Ownership(prefix, meta).owns(heads.getLast())) {
      throw new NotOwnerException(prefix.bucket());
    }
    return heads.getLast();
  }

  private static String key(OwnerKey head) {
    return DIRECTORY + head.toString().substring(OwnerKey.PREFIX.length());
  }

  private void put(OwnerKey head, String suffix) throws IOException {
    prefix.bucket().put(key(head) + suffix, new byte[1]);
  }

  private static List<String> list(Bucket bucket, String keyPrefix) throws IOException {
    List<String> keys = new ArrayList<>();
    String token = null;
    do {
      Bucket.Page page = bucket.list(keyPrefix, false, token);
      page.objects().forEach(item -> keys.add(item.key()));
      token = page.next();
    } while (token != null);
    keys.removeIf(key -> !key.endsWith(CLEAN) && !key.endsWith(RESUMED));
    return keys;
  }

  private static long load(MetaStore meta) {
    try {
      return meta.read(META_NAME).map(stored -> Codecs.I64.readAll(stored.value())).orElse(RUNNING);
    } catch (IOException | MalformedException e) {
      // The safe answer to both questions.
      return STOPPED;
    }
  }

  private static void store(MetaStore meta, long value) throws IOException {
    long version = meta.read(META_NAME).map(MetaStore.Versioned::version).orElse(0L);
    if (!meta.replaceFromReserve(META_NAME, BufferSink.encode(Codecs.I64, value), version)) {
      throw new IOException(meta.place(META_NAME) + " was deleted or replaced");
    }
  }
}
