package io.minikafka.broker.schedule;

import io.minikafka.PartitionId;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.PartitionStore.Snapshot;
import io.minikafka.partition.PartitionStores;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.StorageExhaustedException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/** Injects faults into single partitions, and reports their reads. */
final class FaultyStores {
  /** Far enough from the start of a log that only a scan gets here. */
  private static final long UNREADABLE_FROM = 1_000;

  final Map<PartitionId, Fault> faults = new HashMap<>();

  /** A low limit makes a scan of a short log take many steps. */
  int maxReadBytes = Integer.MAX_VALUE;

  private final Reads reads;

  enum Fault {
    /** Appends that have begun still succeed. */
    OFFLINE,
    FULL,
    UNREADABLE
  }

  interface Reads {
    void onRead(PartitionStore store, long offset, int maxBytes, ReadResult.Entries entries);
  }

  interface Interceptor {
    Object call(String method, Object[] arguments, Callable<Object> real) throws Exception;
  }

  FaultyStores(Reads reads) {
    this.reads = reads;
  }

  PartitionStores wrap(PartitionStores stores) {
    return around(
        PartitionStores.class,
        stores,
        (method, arguments, real) ->
            method.equals("open")
                ? wrap((PartitionId) arguments[0], (PartitionStore) real.call())
                : real.call());
  }

  private PartitionStore wrap(PartitionId id, PartitionStore store) {
    return around(
        PartitionStore.class,
        store,
        (method, arguments, real) -> {
          Fault fault = faults.get(id);
          if (method.equals("append") && fault == Fault.FULL) {
            throw new StorageExhaustedException("injected");
          }
          if (method.equals("read")) {
            return read(
                store,
                fault,
                (long) arguments[0],
                (int) arguments[1],
                (boolean) arguments[2],
                (long) arguments[3]);
          }
          Object result = real.call();
          return result instanceof Snapshot now && fault == Fault.OFFLINE
              ? new Snapshot(
                  now.epoch(),
                  now.start(),
                  now.durable(),
                  now.end(),
                  now.lastAppendTime(),
                  "injected",
                  true)
              : result;
        });
  }

  private ReadResult read(
      PartitionStore store, Fault fault, long offset, int maxBytes, boolean atLeastOne, long limit)
      throws IOException {
    if (fault == Fault.UNREADABLE && offset >= UNREADABLE_FROM) {
      throw new IOException("injected");
    }
    ReadResult result = store.read(offset, Math.min(maxBytes, maxReadBytes), atLeastOne, limit);
    if (result instanceof ReadResult.Entries entries) {
      reads.onRead(store, offset, maxBytes, entries);
    }
    return result;
  }

  static <T> T around(Class<T> type, T real, Interceptor interceptor) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                return interceptor.call(
                    method.getName(), arguments, () -> method.invoke(real, arguments));
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
