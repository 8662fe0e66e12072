package io.minikafka.registry;

import io.minikafka.registry.RegistryRecord.ForgottenIds;
import io.minikafka.registry.RegistryRecord.IdRemoved;
import io.minikafka.registry.RegistryRecord.Text;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the index in step with the log. While the log is corrupt, it serves what it can read and
 * refuses changes, which could contradict the unreadable records. After a repair it loads the index
 * again. Any thread; blocks.
 */
final class RegistryStore {
  private static final System.Logger LOG = System.getLogger(RegistryStore.class.getName());
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Limits the log, which every start reads. */
  private static final long MAX_TEXT_CHARS = 256 << 20;

  private static final int FORGOTTEN_AT_ONCE = 500;

  private final RegistryLog log;
  private final BuiltInRegistry.Limits limits;
  private final BuiltInRegistry.Dependencies dependencies;

  private volatile @Nullable RegistryIndex index;
  private volatile long appliedEnd;

  /** Whether the log was corrupt at any time since the index was loaded. */
  private volatile boolean suspect;

  // Guarded by this.
  private @Nullable RegistryException loadFailure;
  private long failedNanos;

  RegistryStore(BuiltInRegistry.Limits limits, BuiltInRegistry.Dependencies dependencies) {
    this.log = new RegistryLog(dependencies.topics(), dependencies.clock());
    this.limits = limits;
    this.dependencies = dependencies;
    // The produce path must not see a registry without a log as loading.
    this.index =
        dependencies.topics().topic(BuiltInRegistry.TOPIC).isEmpty() ? new RegistryIndex() : null;
  }

  /** Never blocks. */
  @Nullable RegistryIndex indexIfLoaded() {
    return index;
  }

  boolean isSuspect() {
    return suspect;
  }

  RegistryIndex index() {
    RegistryIndex loaded = index;
    return loaded == null || wasRepaired() ? load() : loaded;
  }

  private boolean wasRepaired() {
    if (log.problem().isPresent()) {
      suspect = true;
      return false;
    }
    return suspect || appliedEnd > log.end();
  }

  private synchronized RegistryIndex load() {
    if (index != null && !wasRepaired()) {
      return index;
    }
    if (dependencies.topics().topic(BuiltInRegistry.TOPIC).isEmpty()) {
      throw RegistryLog.stopping();
    }
    if (loadFailure != null && dependencies.timers().nanoTime() - failedNanos < RETRY_NANOS) {
      throw loadFailure;
    }
    index = null;
    try {
      RegistryIndex loaded = log.load(limits.maxLoadBytes());
      Optional<String> problem = log.problem();
      problem.ifPresent(
          it -> LOG.log(Level.ERROR, "Schemas cannot be changed, and some may be missing: " + it));
      suspect = problem.isPresent();
      appliedEnd = log.end();
      loadFailure = null;
      index = loaded;
      return loaded;
    } catch (IOException e) {
      String message = "The schema registry cannot load: " + e.getMessage();
      LOG.log(loadFailure == null ? Level.ERROR : Level.DEBUG, message);
      loadFailure = RegistryError.STORAGE_FAILED.exception(message);
      failedNanos = dependencies.timers().nanoTime();
      throw loadFailure;
    }
  }

  /** For results that depend on what the registry does not have. */
  void requireIntact() {
    Optional<String> problem = log.problem();
    if (problem.isPresent()) {
      suspect = true;
      throw RegistryError.STORAGE_FAILED.exception(
          "The schema registry needs a repair: " + problem.get());
    }
  }

  Schema text(SchemaEntry entry) {
    long offset = entry.offset;
    try {
      if (offset != SchemaEntry.NO_TEXT
          && log.read(offset).orElse(null) instanceof Text text
          && text.meaning().id() == entry.id) {
        return text.schema();
      }
    } catch (IOException e) {
      throw RegistryError.STORAGE_FAILED.exception(
          "Cannot read schema %d from %s: %s"
              .formatted(entry.id, BuiltInRegistry.TOPIC, e.getMessage()));
    }
    requireIntact();
    if (entry.isRetired()) {
      throw RegistryError.schemaNotFound(entry.id);
    }
    if (entry.hasText()) {
      // The log was found corrupt and repaired between two calls.
      suspect = true;
    }
    throw RegistryError.STORAGE_FAILED.exception(
        "A repair of %s has removed the text of schema %d; register it again, or delete its versions"
            .formatted(BuiltInRegistry.TOPIC, entry.id));
  }

  /**
   * Makes the records durable, and then visible. Records that add nothing pass every limit.
   *
   * @param basis the index from which they were derived
   */
  synchronized void commit(RegistryIndex basis, List<RegistryRecord> records) {
    requireIntact();
    if (!basis.equals(index())) {
      throw RegistryError.UNAVAILABLE.exception("The schema log was just repaired; retry");
    }
    for (RegistryRecord record : records) {
      if (record instanceof Text text) {
        claimDisk(basis, text.schema().text().length());
      }
    }
    long growth = records.stream().mapToLong(basis::growth).sum();
    while (growth > 0 && basis.heapBytes() + growth > limits.heapBytes().getAsLong()) {
      forgetRetiredIds(basis);
    }
    append(basis, records);
  }

  /** How full the registry is, by the nearer of its two limits. Never blocks. */
  double usage() {
    RegistryIndex loaded = index;
    return loaded == null
        ? Double.NaN
        : Math.max(
            (double) loaded.heapBytes() / Math.max(1, limits.heapBytes().getAsLong()),
            (double) loaded.textChars() / MAX_TEXT_CHARS);
  }

  private void claimDisk(RegistryIndex basis, int chars) {
    if (basis.textChars() + chars > MAX_TEXT_CHARS) {
      throw RegistryError.LIMIT_REACHED.exception(
          "The schemas have reached their limit of %d MiB; delete subjects permanently"
              .formatted(MAX_TEXT_CHARS >> 20));
    }
    try {
      limits.disk().claim(chars);
    } catch (IOException e) {
      throw RegistryLog.diskFull(String.valueOf(e.getMessage()));
    }
  }

  /** Frees memory. The IDs stay reserved, but can no longer be imported with their old schemas. */
  private void forgetRetiredIds(RegistryIndex basis) {
    List<RegistryRecord> records = new ArrayList<>();
    IdRanges forgotten = basis.forgotten();
    for (SchemaEntry entry :
        basis.schemas().filter(SchemaEntry::isRetired).limit(FORGOTTEN_AT_ONCE).toList()) {
      forgotten = forgotten.with(entry.id);
      records.add(new IdRemoved(entry.id));
    }
    if (records.isEmpty()) {
      throw RegistryError.LIMIT_REACHED.exception(
          "The schema registry has used its share of the heap; delete subjects permanently, delete topics, or raise the memory limit or -Xmx");
    }
    records.addFirst(new ForgottenIds(forgotten));
    append(basis, records);
  }

  private void append(RegistryIndex basis, List<RegistryRecord> records) {
    long offset = log.append(records);
    for (RegistryRecord record : records) {
      basis.apply(offset++, record);
    }
    appliedEnd = log.end();
  }
}
