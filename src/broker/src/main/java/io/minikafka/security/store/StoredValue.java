package io.minikafka.security.store;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.directory.MetaStore;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.time.BatchQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * An immutable value, such as the set of users, that is read from memory and replaced durably.
 * Thread-safe.
 *
 * <p>The value is one entry of the {@link MetaStore}, so a copy of that entry is always consistent.
 * These are the entries:
 *
 * <pre>
 * users:  list(str name, list(str mechanism, u32 iterations, blob salt, blob storedKey, blob serverKey))
 *         and, only if a user has groups: list(list(str group)), in the order of the users
 * acls:   list(str user, str host, str operation, str type, str name, u8 prefixed, u8 deny)
 *         the user of a group's ACL is a NUL and the group's name
 * quotas: list(str principal (empty: the default), i64 produceRate, i64 fetchRate (0: unset)), sorted
 * </pre>
 */
public final class StoredValue<T> {
  /** The start of the {@link MetaStore} names of all security state. */
  public static final String PREFIX = "security-";

  /**
   * The size is limited because the value stays on the heap, and each change rewrites all of it.
   */
  private static final int MAX_BYTES = 1 << 20;

  /**
   * Limits the memory of a batch, in which each change keeps its own copy of the value until the
   * write.
   */
  private static final int MAX_BATCH_BYTES = 4 * MAX_BYTES;

  private final MetaStore meta;
  private final BatchQueue<Function<T, Result<T>>, Result<T>> changes;
  private final String name;
  private final Codec<T> codec;
  private volatile T value;

  /**
   * Loads the value; blocks.
   *
   * @param name a plural noun, used in the file name and in errors
   * @throws UncheckedIOException if it is corrupt: starting without it could grant access
   */
  public StoredValue(MetaStore meta, Executor worker, String name, Codec<T> codec, T empty) {
    this.meta = meta;
    this.changes = new BatchQueue<>(worker, this::apply);
    this.name = name;
    this.codec = codec;
    try {
      value =
          meta.read(PREFIX + name)
              .map(stored -> codec.readAll(stored.value().slice().order(ByteOrder.LITTLE_ENDIAN)))
              .orElse(empty);
    } catch (IOException | MalformedException e) {
      throw new UncheckedIOException(
          "cannot load the %s: %s. Restore %s from a backup, or delete it and create them again"
              .formatted(name, e.getMessage(), meta.place(PREFIX + name)),
          new IOException(e));
    }
  }

  public T get() {
    return value;
  }

  /**
   * Applies a change on the worker, in order. Waiting changes share a write. The new value is
   * durable before it is visible.
   */
  public CompletableFuture<Result<T>> update(Function<T, Result<T>> change) {
    return changes.submit(change);
  }

  private List<Result<T>> apply(List<Function<T, Result<T>>> batch) {
    List<Result<T>> results = new ArrayList<>();
    T next = value;
    int batchBytes = 0;
    while (results.size() < batch.size() && batchBytes < MAX_BATCH_BYTES) {
      Result<T> result = batch.get(results.size()).apply(next);
      if (result instanceof Result.Done<T>(T changed) && !changed.equals(next)) {
        int bytes = BufferSink.encode(codec, changed).remaining();
        batchBytes += bytes;
        if (bytes > MAX_BYTES) {
          result = tooLarge();
        } else {
          next = changed;
        }
      } else if (result instanceof Result.Done<T>) {
        // Nothing changed. Return the existing instance, so that the equal copy does not stay in
        // memory.
        result = Result.done(next);
      }
      results.add(result);
    }
    Result<T> stored = next.equals(value) ? Result.done(next) : store(next);
    return results.stream().map(result -> stored.flatMap(_ -> result)).toList();
  }

  private Result<T> tooLarge() {
    return Result.refused(
        BrokerError.LIMIT_REACHED,
        "The %s would exceed %d bytes; delete unused ones".formatted(name, MAX_BYTES));
  }

  private Result<T> store(T next) {
    ByteBuffer bytes = BufferSink.encode(codec, next);
    try {
      long version = meta.read(PREFIX + name).map(MetaStore.Versioned::version).orElse(0L);
      // The write may use the reserved disk space, so that access can be revoked on a full disk.
      if (!meta.replaceFromReserve(PREFIX + name, bytes, version)) {
        throw new IOException("concurrent modification");
      }
    } catch (IOException e) {
      return Result.refused(
          BrokerError.STORAGE_FAILED, "Cannot store the %s: %s".formatted(name, e.getMessage()));
    }
    value = next;
    return Result.done(next);
  }
}
