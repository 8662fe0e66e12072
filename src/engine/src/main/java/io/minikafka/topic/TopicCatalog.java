package io.minikafka.topic;

import io.minikafka.codec.MalformedException;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.StoredFormat;
import io.minikafka.disk.DiskFullException;
import io.minikafka.partition.StorageExhaustedException;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The durable list of topics and their settings. It is one value in the metadata store and is
 * replaced atomically, so a crash leaves either the old or the new catalog.
 *
 * <p>After a failed write, the catalog reads the value back. If the old value is still there,
 * nothing has changed. Otherwise the new value may or may not survive a crash, so the catalog
 * rejects all changes until the next startup; see {@link #unknownOutcome}.
 *
 * <p>Not thread-safe. Every call may block.
 */
final class TopicCatalog {
  static final String VALUE = "topics";

  private final MetaStore meta;
  private CatalogContent content;
  private long version;

  /** Null after a failed write, which may have reached the disk. */
  private @Nullable SchedulePauses storedPauses;

  private @Nullable Refusal unknownOutcome;

  private TopicCatalog(MetaStore meta, CatalogContent content, long version) {
    this.meta = meta;
    this.content = content;
    this.version = version;
  }

  /**
   * @throws IOException if the catalog is unreadable or corrupt. It is not treated as empty,
   *     because startup would then move all topic data aside as belonging to no topic.
   */
  static TopicCatalog open(MetaStore meta) throws IOException {
    TopicCatalog catalog = read(meta);
    SchedulePauses pauses;
    try {
      pauses =
          meta.read(SchedulePauses.NAME)
              .map(stored -> SchedulePauses.decode(stored.value()))
              .orElse(SchedulePauses.NONE);
    } catch (IOException | MalformedException e) {
      throw new IOException(
          ("%s cannot be used: %s. Restore this file from a backup, or delete it; paused schedules"
                  + " then wait until they get a schedule.target.topic again")
              .formatted(meta.place(SchedulePauses.NAME), e.getMessage()),
          e);
    }
    catalog.storedPauses = pauses;
    catalog.content = pauses.applyTo(catalog.content);
    return catalog;
  }

  private static TopicCatalog read(MetaStore meta) throws IOException {
    try {
      Optional<MetaStore.Versioned> stored = meta.read(VALUE);
      return stored.isEmpty()
          ? new TopicCatalog(meta, CatalogContent.EMPTY, 0)
          : new TopicCatalog(
              meta, CatalogFormat.decode(stored.get().value()), stored.get().version());
    } catch (IOException | MalformedException e) {
      throw new IOException(
          ("the topic catalog %s cannot be used: %s. Nothing was changed. Restore this file "
                  + "from a backup of the same data directory, or start with the version of minikafka "
                  + "that wrote it")
              .formatted(meta.place(VALUE), e.getMessage()),
          e);
    }
  }

  /** Returns whether the catalog was never written or has been lost. */
  boolean isMissing() {
    return version == 0;
  }

  String location() {
    return meta.place(VALUE);
  }

  CatalogContent content() {
    return content;
  }

  /** Returns the error of a write whose outcome is unknown until the next startup, if any. */
  Optional<Refusal> unknownOutcome() {
    return Optional.ofNullable(unknownOutcome);
  }

  /**
   * Stores {@code next} durably and makes it the {@link #content}.
   *
   * @return empty on success; otherwise the error, with {@link #content} unchanged
   */
  Optional<Refusal> replace(CatalogContent next) {
    return replace(next, meta::replace);
  }

  /**
   * Replaces the catalog even on a full disk, using reserved space. This is for changes that can
   * free space, such as deleting a topic.
   */
  Optional<Refusal> replaceFromReserve(CatalogContent next) {
    return replace(next, meta::replaceFromReserve);
  }

  private interface ReplaceOperation {
    boolean replace(String name, ByteBuffer value, long expectedVersion) throws IOException;
  }

  private Optional<Refusal> replace(CatalogContent next, ReplaceOperation operation) {
    if (unknownOutcome != null) {
      return Optional.of(unknownOutcome);
    }
    SchedulePauses pauses = SchedulePauses.of(next);
    try {
      // Until the catalog is replaced, the schedules that it resumes still need their rows.
      store(SchedulePauses.of(content).with(pauses), operation);
      int format = CatalogFormat.version(next);
      if (format > CatalogFormat.version(content)) {
        meta.checkRaise(StoredFormat.CATALOG, format);
      }
      if (!operation.replace(VALUE, CatalogFormat.encode(next), version)) {
        return fail("it was modified concurrently");
      }
    } catch (IOException e) {
      return oldIsInPlace() ? Optional.of(unchanged(e)) : fail(String.valueOf(e.getMessage()));
    }
    content = next;
    version++;
    try {
      store(pauses, operation);
    } catch (IOException _) {
      // The obsolete rows are ignored, and the next change removes them.
    }
    return Optional.empty();
  }

  private void store(SchedulePauses pauses, ReplaceOperation operation) throws IOException {
    if (storedPauses != null && pauses.hasSameRows(storedPauses)) {
      return;
    }
    storedPauses = null;
    long stored = meta.read(SchedulePauses.NAME).map(MetaStore.Versioned::version).orElse(0L);
    if (!operation.replace(SchedulePauses.NAME, pauses.encode(), stored)) {
      throw new IOException(meta.place(SchedulePauses.NAME) + " was modified concurrently");
    }
    storedPauses = pauses;
  }

  private boolean oldIsInPlace() {
    try {
      return meta.read(VALUE).map(MetaStore.Versioned::version).orElse(0L) == version;
    } catch (IOException e) {
      return false;
    }
  }

  private Refusal unchanged(IOException e) {
    boolean full = e instanceof DiskFullException || e instanceof StorageExhaustedException;
    return full
        ? Refusal.of(
            BrokerError.DISK_FULL,
            "not enough disk space to write the topic catalog; nothing was changed")
        : Refusal.of(
            BrokerError.STORAGE_FAILED,
            "the topic catalog could not be written (%s); nothing was changed"
                .formatted(e.getMessage()));
  }

  private Optional<Refusal> fail(String reason) {
    unknownOutcome =
        Refusal.of(
            BrokerError.STORAGE_FAILED,
            "writing the topic catalog failed (%s); the outcome is unknown until the"
                    .formatted(reason)
                + " next start; until then no topic can be changed");
    return Optional.of(unknownOutcome);
  }
}
