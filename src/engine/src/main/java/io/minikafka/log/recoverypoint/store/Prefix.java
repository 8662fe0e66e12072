package io.minikafka.log.recoverypoint.store;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.RemoteSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The objects under a broker's prefix, by kind. Keys that no broker wrote are never listed.
 *
 * @param newIds never returns an ID that any broker has used
 */
public record Prefix(Bucket bucket, Supplier<UUID> newIds) {
  private static final String RECOVERY = "recovery/";
  private static final String DATA = RemoteSegment.KEY_PREFIX;
  private static final int MAX_CHECKED_PAGES = 10;
  private static final int MAX_HEAD_BYTES = 4 << 20;
  private static final int MAX_POINT_BYTES = 64 << 20;

  /** Receives the entries of a listing. */
  public interface Visitor<T> {
    void accept(T value) throws IOException;
  }

  public Prefix(Bucket bucket) {
    this(bucket, UUID::randomUUID);
  }

  public static Optional<UUID> id(String name) {
    return LogFiles.topicId(name);
  }

  /** The key of a pack or a recovery point. */
  public static String recoveryKey(UUID id) {
    return RECOVERY + id;
  }

  /** Ascending, so the last one is the current head. */
  public List<OwnerKey> heads() throws IOException {
    List<OwnerKey> keys = new ArrayList<>();
    list(
        OwnerKey.PREFIX,
        false,
        name -> OwnerKey.parse(OwnerKey.PREFIX + name).ifPresent(keys::add));
    Collections.sort(keys);
    return keys;
  }

  public Head readHead(OwnerKey key) throws IOException {
    byte[] object = bucket.get(key.toString(), MAX_HEAD_BYTES);
    return Head.decode(bucket + "/" + key, object);
  }

  /** The current head; empty if the prefix has none. */
  public Optional<Map.Entry<OwnerKey, Head>> currentHead() throws IOException {
    List<OwnerKey> heads = heads();
    while (!heads.isEmpty()) {
      OwnerKey key = heads.getLast();
      try {
        return Optional.of(Map.entry(key, readHead(key)));
      } catch (BucketException e) {
        // A running owner deletes its old heads.
        heads = e.isMissing() ? heads() : heads;
        if (!heads.isEmpty() && heads.getLast().equals(key)) {
          throw e;
        }
      }
    }
    return Optional.empty();
  }

  void writeHead(OwnerKey key, Head head) throws IOException {
    bucket.put(key.toString(), head.encode());
  }

  public RecoveryPoint readPoint(UUID id) throws IOException {
    String key = recoveryKey(id);
    return RecoveryPoint.decode(bucket + "/" + key, bucket.get(key, MAX_POINT_BYTES));
  }

  public UUID writePoint(RecoveryPoint point) throws IOException {
    return write(point.encode());
  }

  PointIndex readIndex(UUID id) throws IOException {
    return new PointIndexFormat().decode(bucket + "/" + recoveryKey(id), read(id));
  }

  public UUID writeIndex(PointIndex index) throws IOException {
    return write(new PointIndexFormat().encode(index));
  }

  public byte[] read(UUID id) throws IOException {
    return bucket.get(recoveryKey(id), MAX_POINT_BYTES);
  }

  /** Stores an object under {@code recovery/}, and returns its ID. */
  public UUID write(byte[] object) throws IOException {
    UUID id = newIds.get();
    bucket.put(recoveryKey(id), object);
    return id;
  }

  /**
   * Whether a read failed because of the object, which is missing or corrupt. A retry cannot help
   * then.
   */
  public static boolean isLost(IOException failure) {
    return !(failure instanceof BucketException e) || e.isMissing();
  }

  public void forEachRecoveryObject(Visitor<UUID> action) throws IOException {
    list(RECOVERY, false, ids(action));
  }

  /** With their sizes. */
  public void forEachRecoveryItem(Consumer<Bucket.Item> action) throws IOException {
    String token = null;
    do {
      Bucket.Page page = bucket.list(RECOVERY, false, token);
      page.objects().forEach(action);
      token = page.next();
    } while (token != null);
  }

  /** Passes on a segment's ID once for each of its parts. */
  public void forEachPart(Visitor<UUID> action) throws IOException {
    Visitor<String> segments = ids(action);
    list(DATA, false, name -> segments.accept(name.substring(0, Math.max(0, name.indexOf('/')))));
  }

  public Set<UUID> partIds(UUID segment) throws IOException {
    Set<UUID> parts = new HashSet<>();
    list(DATA + segment + "/", false, ids(parts::add));
    return parts;
  }

  /** Some servers also list a segment whose parts were all deleted. */
  public void forEachSegment(Visitor<UUID> action) throws IOException {
    list(DATA, true, ids(action));
  }

  /**
   * How many of these objects under {@code recovery/} are absent from the start of a listing that
   * should have them.
   */
  public int countMissing(Stream<UUID> ids) throws IOException {
    TreeSet<String> missing =
        ids.map(Prefix::recoveryKey).collect(Collectors.toCollection(TreeSet::new));
    String token = null;
    String lastKey = "";
    for (int i = 0; i < MAX_CHECKED_PAGES; i++) {
      Bucket.Page page = bucket.list(RECOVERY, false, token);
      for (Bucket.Item item : page.objects()) {
        lastKey = item.key();
        missing.remove(lastKey);
      }
      token = page.next();
      if (token == null) {
        return missing.size();
      }
    }
    return missing.headSet(lastKey).size();
  }

  private static Visitor<String> ids(Visitor<UUID> action) {
    return name -> {
      Optional<UUID> id = id(name);
      if (id.isPresent()) {
        action.accept(id.get());
      }
    };
  }

  public List<String> partKeys(UUID segment) throws IOException {
    String directory = DATA + segment + "/";
    List<String> keys = new ArrayList<>();
    list(directory, false, name -> keys.add(directory + name));
    return keys;
  }

  /** Passes on the names of the objects, or else of the directories, in a directory. */
  void list(String directory, boolean directories, Visitor<String> names) throws IOException {
    String token = null;
    do {
      Bucket.Page page = bucket.list(directory, directories, token);
      if (directories) {
        for (String name : page.directories()) {
          names.accept(name.substring(directory.length(), name.length() - 1));
        }
      } else {
        for (Bucket.Item item : page.objects()) {
          names.accept(item.key().substring(directory.length()));
        }
      }
      token = page.next();
    } while (token != null);
  }
}
