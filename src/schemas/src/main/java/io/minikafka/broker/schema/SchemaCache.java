package io.minikafka.broker.schema;

import io.minikafka.Timers;
import io.minikafka.caller.Caller;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.client.RegistryClient;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of limited size for the schemas of the built-in or an external registry. It also caches a
 * failure for a while, and sends no request to an unavailable registry during that time. Any
 * thread; never blocks.
 */
public final class SchemaCache {
  private static final System.Logger LOG = System.getLogger(SchemaCache.class.getName());
  static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  // The estimated heap of a cache entry.
  private static final int ENTRY_BYTES = 800;
  private static final int BYTES_PER_CHARACTER = 6;

  private final Supplier<SchemaSource> source;
  private final @Nullable BuiltIn builtIn;
  private final long cacheBytes;
  private final int maxDecodedBytes;
  private final Executor fetcher;
  private final Timers timers;
  private final Subjects subjects;

  // Guarded by this.
  private final Map<SchemaId, Lookup> cache = new LinkedHashMap<>(16, 0.75f, true);
  private long cachedBytes;
  private @Nullable Lookup outage;

  /** The built-in registry, and what each caller may see of it. */
  public record BuiltIn(BuiltInRegistry registry, Function<Caller, SubjectAccess> access) {}

  /** A schema, or why it is missing. */
  record Lookup(@Nullable PayloadFormat format, String error, long bytes, long atNanos) {}

  /** Work that makes requests, and so blocks. */
  interface Task<T> {
    Result<T> run(SchemaLoader loader) throws IOException;
  }

  /**
   * @param maxDecodedBytes limits a payload and its JSON
   * @param fetcher runs the requests, which block
   */
  public SchemaCache(
      RegistryClient.Options options,
      long cacheBytes,
      int maxDecodedBytes,
      Executor fetcher,
      Timers timers) {
    this(
        () -> new RegistryClient(options, timers::nanoTime)::get,
        null,
        cacheBytes,
        maxDecodedBytes,
        fetcher,
        timers);
  }

  public SchemaCache(
      BuiltIn builtIn, long cacheBytes, int maxDecodedBytes, Executor fetcher, Timers timers) {
    this(
        () -> new BuiltInSource(builtIn.registry),
        builtIn,
        cacheBytes,
        maxDecodedBytes,
        fetcher,
        timers);
  }

  private SchemaCache(
      Supplier<SchemaSource> source,
      @Nullable BuiltIn builtIn,
      long cacheBytes,
      int maxDecodedBytes,
      Executor fetcher,
      Timers timers) {
    this.source = source;
    this.builtIn = builtIn;
    this.cacheBytes = cacheBytes;
    this.maxDecodedBytes = maxDecodedBytes;
    this.fetcher = fetcher;
    this.timers = timers;
    this.subjects = new Subjects(this, timers);
  }

  public Subjects subjects() {
    return subjects;
  }

  public RecordEncoder encoder() {
    return new RecordEncoder(this, timers, maxDecodedBytes);
  }

  /** A decoder for one search. */
  public RecordDecoder newDecoder(Caller caller) {
    return new RecordDecoder(
        this,
        builtIn == null ? null : new DecodeFilter(builtIn.registry, builtIn.access.apply(caller)),
        maxDecodedBytes);
  }

  /** Whether the built-in registry lacks the subject; that takes no request. */
  boolean isKnownToLack(String subject) {
    return builtIn != null
        && !new DecodeFilter(builtIn.registry, SubjectAccess.ALL).hasSubject(subject);
  }

  /** Null if it must be fetched. */
  synchronized @Nullable Lookup cached(SchemaId id) {
    Lookup found = cache.get(id);
    return isValid(found) ? found : outage();
  }

  private synchronized @Nullable Lookup outage() {
    return isValid(outage) ? outage : null;
  }

  boolean isValid(@Nullable Lookup lookup) {
    return lookup != null
        && (lookup.format != null || timers.nanoTime() - lookup.atNanos < RETRY_NANOS);
  }

  CompletableFuture<Lookup> fetch(SchemaId id) {
    // An earlier request in the queue may have found the answer.
    return CompletableFuture.supplyAsync(
        () -> Objects.requireNonNullElseGet(cached(id), () -> load(id)), fetcher);
  }

  /** Runs a task on the registry's thread, past the cache. It is refused during an outage. */
  <T> CompletableFuture<Result<T>> submit(Task<T> task) {
    return CompletableFuture.supplyAsync(() -> run(task), fetcher);
  }

  private <T> Result<T> run(Task<T> task) {
    Lookup down = outage();
    if (down != null) {
      return Result.refused(BrokerError.REGISTRY_UNAVAILABLE, down.error);
    }
    try {
      return task.run(newLoader());
    } catch (RegistryClient.UnavailableException e) {
      return Result.refused(BrokerError.REGISTRY_UNAVAILABLE, storeOutage(e).error);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      return Result.refused(
          BrokerError.NOT_POSSIBLE, "cannot load from the registry: " + RecordDecoder.describe(e));
    }
  }

  private SchemaLoader newLoader() {
    return new SchemaLoader(source.get(), maxDecodedBytes);
  }

  private Lookup load(SchemaId id) {
    SchemaLoader loader = newLoader();
    try {
      Optional<RegisteredSchema> schema = loader.find(id);
      if (schema.isEmpty()) {
        return store(id, failure("the schema registry has no schema with " + id));
      }
      PayloadFormat format = loader.format(schema.get());
      long bytes = ENTRY_BYTES + (long) BYTES_PER_CHARACTER * loader.textBytes();
      return store(id, new Lookup(format, "", bytes, 0));
    } catch (RegistryClient.UnavailableException e) {
      return storeOutage(e);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      return store(
          id, failure("cannot load the schema with " + id + ": " + RecordDecoder.describe(e)));
    }
  }

  private Lookup failure(String error) {
    return new Lookup(null, error, ENTRY_BYTES, timers.nanoTime());
  }

  private synchronized Lookup storeOutage(RegistryClient.UnavailableException cause) {
    Lookup failure = failure(RecordDecoder.describe(cause));
    if (outage == null) {
      LOG.log(System.Logger.Level.WARNING, "Records are not decoded or encoded: " + failure.error);
    }
    outage = failure;
    return failure;
  }

  private synchronized Lookup store(SchemaId id, Lookup lookup) {
    outage = null;
    Lookup replaced = cache.put(id, lookup);
    cachedBytes += lookup.bytes - (replaced == null ? 0 : replaced.bytes);
    Iterator<Lookup> leastRecent = cache.values().iterator();
    while (cachedBytes > cacheBytes && cache.size() > 1) {
      cachedBytes -= leastRecent.next().bytes;
      leastRecent.remove();
    }
    return lookup;
  }
}
