package io.minikafka.registry;

import io.minikafka.Timers;
import io.minikafka.registry.SubjectAccess.Action;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Result;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the registry. Calls run on one of three executors, so that a lookup by ID
 * waits for no parser, and a lookup by text for no compatibility check or fsync. Their futures fail
 * with {@link RegistryException}. Nothing else is loaded until the first call. Any thread; never
 * blocks.
 */
public final class BuiltInRegistry {
  /** Every release reserves this prefix, and keeps such a topic compacted and read-only. */
  public static final String TOPIC = "__minikafka_schemas";

  public static final String OFF =
      "the built-in schema registry is off, because minikafka.schema-registry.url names another registry";

  /**
   * @param heapBytes what the index may grow to at present
   * @param maxLoadBytes a larger index is not loaded
   * @param queueBytes for the waiting calls of each executor
   * @param maxSchemaChars for a schema with all that it refers to
   */
  public record Limits(
      LongSupplier heapBytes,
      long maxLoadBytes,
      long queueBytes,
      int maxSchemaChars,
      DiskSpace disk) {}

  /** Internal logs may write into the disk's reserve, but new schemas must not use it up. */
  public interface DiskSpace {
    void claim(long bytes) throws IOException;
  }

  /**
   * @param topics already started
   * @param writer must run one task at a time
   */
  public record Dependencies(
      Topics topics,
      InstantSource clock,
      Timers timers,
      Executor reader,
      Executor parser,
      Executor writer) {}

  /** Whether a subject has a schema, also as a soft-deleted version. */
  public enum Presence {
    PRESENT,
    ABSENT,
    /** The log is being loaded, or is corrupt. */
    UNKNOWN
  }

  private record Parts(
      RegistryStore store, IdAllocator ids, CallQueue reads, CallQueue parses, CallQueue writes) {}

  private final Limits limits;
  private final Dependencies dependencies;
  private final long startMs;
  private final boolean firstRun;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile @Nullable Parts parts;
  private volatile Runnable onRegistered = () -> {};

  /**
   * Begins to load the log, if there is one.
   *
   * @param restored whether the data was ever restored, and so may have lost the whole log
   */
  public BuiltInRegistry(Limits limits, Dependencies dependencies, boolean restored) {
    this.limits = limits;
    this.dependencies = dependencies;
    this.startMs = dependencies.clock.millis();
    this.firstRun = !restored && !isUsed();
    if (isUsed()) {
      refresh();
    }
  }

  /** Whether anything was ever stored. */
  public boolean isUsed() {
    return dependencies.topics.topic(TOPIC).isPresent();
  }

  /** The action runs once a new version or submission is durable, and must not block. */
  public void whenRegistered(Runnable action) {
    onRegistered = action;
  }

  public Topics topics() {
    return dependencies.topics;
  }

  public int maxSchemaChars() {
    return limits.maxSchemaChars;
  }

  public <T> CompletableFuture<T> read(SubjectAccess who, Function<RegistryReads, T> call) {
    return submit(parts().reads, 0, who, call);
  }

  /** For lookups that parse a schema. */
  public <T> CompletableFuture<T> parse(
      SubjectAccess who, long requestBytes, Function<SchemaMatcher, T> call) {
    return submit(parts().parses, requestBytes, who, reads -> call.apply(matcher(reads)));
  }

  /** For changes and compatibility checks. No other change happens during the call. */
  public <T> CompletableFuture<T> write(
      SubjectAccess who, long requestBytes, Function<RegistryWrites, T> call) {
    return submit(
        parts().writes,
        requestBytes,
        who,
        reads ->
            call.apply(
                new RegistryWrites(matcher(reads), parts().ids, dependencies.clock, onRegistered)));
  }

  /** Turns a {@link RegistryException} into a refusal. Cancelling the result cancels the call. */
  public static <T> CompletableFuture<Result<T>> result(CompletableFuture<T> call) {
    CompletableFuture<Result<T>> result =
        call.thenApply(Result::done)
            .exceptionallyCompose(failure ->
                Futures.cause(failure) instanceof RegistryException refused
                    ? Result.refusedFuture(refused.toRefusal())
                    : CompletableFuture.failedFuture(failure));
    Futures.propagateCancellation(result, call);
    return result;
  }

  /** For the produce path: takes no lock and does not allocate. */
  public Presence hasId(String subject, int id) {
    return id > 0 ? presence(subject, id, 0, 0) : Presence.ABSENT;
  }

  public Presence hasGuid(String subject, long high, long low) {
    return presence(subject, 0, high, low);
  }

  private Presence presence(String subject, int id, long high, long low) {
    Parts started = parts;
    if (started == null) {
      return Presence.ABSENT;
    }
    RegistryIndex index = started.store.indexIfLoaded();
    List<VersionEntry> versions = index == null ? List.of() : index.versions(subject);
    for (int i = versions.size() - 1; i >= 0; i--) {
      SchemaEntry schema = versions.get(i).schema();
      if (id > 0 ? schema.id == id : schema.guidHigh == high && schema.guidLow == low) {
        return Presence.PRESENT;
      }
    }
    if (index != null && !started.store.isSuspect()) {
      return Presence.ABSENT;
    }
    refresh();
    return Presence.UNKNOWN;
  }

  /** What the caller may see at this moment; empty while no index is loaded. */
  public Optional<Visibility> visibility(SubjectAccess who) {
    return loadedIndex().map(index -> new Visibility(index, who));
  }

  /** Whether the caller may read a subject. While the log loads, its referrers are unknown. */
  public boolean shows(SubjectAccess who, String subject) {
    return visibility(who)
        .map(visible -> visible.allows(Action.READ, subject))
        .orElseGet(() ->
            isUsed()
                ? who.allows(Action.READ, subject) && !who.followsReferrers(Action.READ, subject)
                : who.allows(Action.READ, subject) || who.mayShare(Action.READ, subject));
  }

  public long heapBytes() {
    return parts == null ? 0 : loadedIndex().map(RegistryIndex::heapBytes).orElse(0L);
  }

  /** The used part of the registry's capacity, from 0 to 1. */
  public double usage() {
    return parts == null ? 0 : parts().store.usage();
  }

  private Optional<RegistryIndex> loadedIndex() {
    return Optional.ofNullable(parts).map(started -> started.store.indexIfLoaded());
  }

  private void refresh() {
    if (refreshing.compareAndSet(false, true)) {
      var _ = read(SubjectAccess.ALL, _ -> true).whenComplete((_, _) -> refreshing.set(false));
    }
  }

  private SchemaMatcher matcher(RegistryReads reads) {
    return new SchemaMatcher(reads, limits.maxSchemaChars, dependencies.timers, onRegistered);
  }

  private <T> CompletableFuture<T> submit(
      CallQueue queue, long bytes, SubjectAccess who, Function<RegistryReads, T> call) {
    RegistryStore store = parts().store;
    return queue.submit(
        bytes,
        () -> {
          try {
            return call.apply(new RegistryReads(store, who));
          } catch (RegistryException e) {
            if (e.error().brokerError == BrokerError.UNKNOWN_SCHEMA) {
              // What was not found may be in a corrupt range.
              store.requireIntact();
            }
            throw e;
          }
        });
  }

  private synchronized Parts parts() {
    if (parts == null) {
      parts =
          new Parts(
              new RegistryStore(limits, dependencies),
              new IdAllocator(firstRun, startMs, dependencies.clock, dependencies.timers),
              new CallQueue(dependencies.reader, dependencies.timers, limits.queueBytes),
              new CallQueue(dependencies.parser, dependencies.timers, limits.queueBytes),
              new CallQueue(dependencies.writer, dependencies.timers, limits.queueBytes));
    }
    return parts;
  }
}
