package io.minikafka.log.recoverypoint;

import io.minikafka.bucket.Bucket;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.part.RemoteSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The objects under a broker's prefix, by kind. Keys that no broker wrote are never listed.
 *
 * @param newIds never returns an ID that any broker has used
 */
record Prefix(Bucket bucket, Supplier<UUID> newIds) {
  private static final String RECOVERY = "recovery/";
  private static final String DATA = RemoteSegment.KEY_PREFIX;
  private static final int MAX_HEAD_BYTES = 4 << 10;
  private static final int MAX_POINT_BYTES = 64 << 20;

  Prefix(Bucket bucket) {
    this(bucket, UUID::randomUUID);
  }

  static Optional<UUID> id(String name) {
    return LogFiles.topicId(name);
  }

  /** The key of a pack or a recovery point. */
  static String recoveryKey(UUID id) {
    return RECOVERY + id;
  }

  /** Ascending, so the last one is the current head. */
  List<OwnerKey> heads() throws IOException {
    List<OwnerKey> keys = new ArrayList<>();
    list(
        OwnerKey.PREFIX,
        false,
        name -> OwnerKey.parse(OwnerKey.PREFIX + name).ifPresent(keys::add));
    Collections.sort(keys);
    return keys;
  }

  Head readHead(OwnerKey key) throws IOException {
    byte[] object = bucket.get(key.toString(), MAX_HEAD_BYTES);
    return Head.FORMAT.decode(bucket + "/" + key, object, Head.CODEC::readAll);
  }

  void writeHead(OwnerKey key, Head head) throws IOException {
    bucket.put(key.toString(), Head.FORMAT.encode(out -> out.write(Head.CODEC, head)));
  }

  RecoveryPoint readPoint(UUID id) throws IOException {
    String key = recoveryKey(id);
    return RecoveryPoint.decode(bucket + "/" + key, bucket.get(key, MAX_POINT_BYTES));
  }

  UUID writePoint(RecoveryPoint point) throws IOException {
    UUID id = newIds.get();
    bucket.put(recoveryKey(id), point.encode());
    return id;
  }

  void forEachRecoveryObject(Consumer<UUID> action) throws IOException {
    list(RECOVERY, false, name -> id(name).ifPresent(action));
  }

  /** Some servers also list a segment whose parts were all deleted. */
  void forEachSegment(Consumer<UUID> action) throws IOException {
    list(DATA, true, name -> id(name).ifPresent(action));
  }

  List<String> partKeys(UUID segment) throws IOException {
    String directory = DATA + segment + "/";
    List<String> keys = new ArrayList<>();
    list(directory, false, name -> keys.add(directory + name));
    return keys;
  }

  /** Passes on the names of the objects, or else of the directories, in a directory. */
  private void list(String directory, boolean directories, Consumer<String> names)
      throws IOException {
    String token = null;
    do {
      Bucket.Page page = bucket.list(directory, directories, token);
      if (directories) {
        page.directories()
            .forEach(name -> names.accept(name.substring(directory.length(), name.length() - 1)));
      } else {
        page.objects().forEach(item -> names.accept(item.key().substring(directory.length())));
      }
      token = page.next();
    } while (token != null);
  }
}
