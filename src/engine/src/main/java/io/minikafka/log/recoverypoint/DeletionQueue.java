package io.minikafka.log.recoverypoint;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.log.recoverypoint.store.ObjectFormat;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.Requests;
import io.minikafka.log.remote.RemoteSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Objects that wait for their deletion. All but the last batch are stored in the bucket, so any
 * number fits in memory. After a restart those lists are unused objects themselves.
 */
final class DeletionQueue {
  private static final int BATCH = 5_000;
  private static final int PARALLEL_DELETES = 16;
  private static final ObjectFormat FORMAT = new ObjectFormat("MKD1");
  private static final Codec<List<Item>> CODEC =
      Codecs.list(
          Messages.of(
              Item::new,
              field("id", Codecs.ID, Item::id),
              field("segment", Codecs.BOOL, Item::segment),
              field("partOf", Codecs.ID, Item::partOf)));

  private final Prefix prefix;
  private final BucketBackup.RemoteSegments segments;
  private final Set<Item> batch = new LinkedHashSet<>();
  private final SequencedSet<UUID> storedBatches = new LinkedHashSet<>();

  /** A whole remote segment, a part of one, or an object under {@code recovery/}. */
  record Item(UUID id, boolean segment, UUID partOf) {
    private static final UUID NONE = new UUID(0, 0);

    Item(UUID id, boolean segment) {
      this(id, segment, NONE);
    }

    static Item part(UUID segment, UUID part) {
      return new Item(part, false, segment);
    }

    private String key() {
      return partOf.equals(NONE) ? Prefix.recoveryKey(id) : RemoteSegment.key(partOf, id);
    }
  }

  DeletionQueue(Prefix prefix, BucketBackup.RemoteSegments segments) {
    this.prefix = prefix;
    this.segments = segments;
  }

  /**
   * Adds an object that a listing has shown and no point needs. Call {@link #spareUsed} after the
   * last.
   */
  void add(Item item) throws IOException {
    if (!storedBatches.contains(item.id) && batch.add(item) && batch.size() == BATCH) {
      spareUsed();
      storedBatches.add(prefix.write(FORMAT.encode(out -> out.write(CODEC, List.copyOf(batch)))));
      batch.clear();
    }
  }

  /** Runs after the listing, and so also covers the uploads that began during it. */
  void spareUsed() throws IOException {
    if (batch.stream().anyMatch(Item::segment)) {
      Optional<Set<UUID>> used = segments.inUse();
      batch.removeIf(item -> item.segment && (used.isEmpty() || used.get().contains(item.id)));
    }
  }

  boolean isEmpty() {
    return batch.isEmpty() && storedBatches.isEmpty();
  }

  /** Deletes while the condition holds, which any thread may evaluate. */
  void delete(Executor executor, BooleanSupplier mayContinue) throws IOException {
    while (!isEmpty() && mayContinue.getAsBoolean()) {
      if (batch.isEmpty()) {
        // After any failure, what is not deleted is found again by a later listing.
        UUID id = storedBatches.removeFirst();
        batch.addAll(FORMAT.decode(Prefix.recoveryKey(id), prefix.read(id), CODEC::readAll));
        batch.add(new Item(id, false));
      }
      try (Requests deletes = new Requests(executor, PARALLEL_DELETES)) {
        for (Item item : List.copyOf(batch)) {
          if (!mayContinue.getAsBoolean()) {
            break;
          }
          batch.remove(item);
          List<Item> unfinished = new ArrayList<>();
          deletes.submit(
              () -> delete(item, mayContinue, unfinished), () -> batch.addAll(unfinished));
        }
        deletes.awaitAll();
      }
    }
  }

  private void delete(Item item, BooleanSupplier mayContinue, List<Item> unfinished)
      throws IOException {
    for (String key : item.segment ? prefix.partKeys(item.id) : List.of(item.key())) {
      if (!mayContinue.getAsBoolean()) {
        unfinished.add(item);
        return;
      }
      prefix.bucket().delete(key);
    }
  }
}
