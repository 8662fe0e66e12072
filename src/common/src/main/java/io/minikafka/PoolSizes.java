package io.minikafka;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The sizes of the pools that libraries keep for each thread or core. They follow the memory,
 * because a container without a CPU limit sees all cores of its node.
 *
 * @param heapBytes stands for the memory limit, of which it is a quarter
 */
@NullMarked
public record PoolSizes(long heapBytes, int cores) {
  private static final int MIB = 1 << 20;

  /** One for each 128 MiB of memory. The JVM reports up to a ninth less than its -Xmx. */
  private static final long HEAP_BYTES_PER_EVENT_LOOP = 28 * MIB;

  /** Quarkus' own limit on its event loops. */
  private static final long MIN_HEAP_BYTES_PER_EVENT_LOOP = 10 * MIB;

  private static final int EVENT_LOOPS_PER_ARENA = 4;

  /** An arena keeps one chunk when it is idle, and about one more that is partly in use. */
  private static final long ARENA_BYTES = 2 * 4 * MIB;

  /** The chunk that the pool of large buffers keeps. */
  private static final long LARGE_POOL_BYTES = 4 * MIB;

  /** Netty's defaults of 256 and 64 would let each thread keep over 40 MiB. */
  private static final int SMALL_CACHE_ENTRIES = 8;

  private static final int NORMAL_CACHE_ENTRIES = 4;

  /** The small size classes add up to 176 KiB, and one larger class, of 32 KiB, is cached. */
  static final long THREAD_CACHE_BYTES =
      (SMALL_CACHE_ENTRIES * 176 + NORMAL_CACHE_ENTRIES * 32) << 10;

  /** A smaller broker's pools have the same reserve, which also covers its file buffers. */
  private static final long MIN_DIRECT_BYTES = 32 * MIB;

  public static PoolSizes ofThisProcess() {
    Runtime runtime = Runtime.getRuntime();
    return new PoolSizes(runtime.maxMemory(), runtime.availableProcessors());
  }

  /** The default of {@code net.event-loops}. */
  public int eventLoops() {
    return Math.clamp(Math.max(2, heapBytes / HEAP_BYTES_PER_EVENT_LOOP), 1, cores);
  }

  /**
   * The size of Vert.x' pool, which also serves the HTTP port.
   *
   * @param configured {@code net.event-loops}; 0 for the default
   */
  public int eventLoopThreads(int configured) {
    long limit = Math.min(cores, heapBytes / MIN_HEAP_BYTES_PER_EVENT_LOOP);
    return (int) Math.max(2, Math.min(limit, Math.max(configured, eventLoops())));
  }

  /** One for each 512 MiB of memory. */
  int arenas() {
    return Math.clamp(heapBytes / (HEAP_BYTES_PER_EVENT_LOOP * EVENT_LOOPS_PER_ARENA), 1, cores);
  }

  /** The direct memory that Netty's arenas and caches keep beyond the buffers in use. */
  public long directBytes(int eventLoopThreads) {
    long kept = arenas() * ARENA_BYTES + LARGE_POOL_BYTES + eventLoopThreads * THREAD_CACHE_BYTES;
    return Math.max(MIN_DIRECT_BYTES, kept);
  }

  /** Sets the libraries' properties, unless the operator has. Call it before Netty is loaded. */
  public void install() {
    properties().forEach((name, value) -> System.getProperties().putIfAbsent(name, "" + value));
  }

  Map<String, Object> properties() {
    return Map.of(
        "io.netty.allocator.numDirectArenas",
        arenas(),
        "io.netty.allocator.numHeapArenas",
        arenas(),
        "io.netty.allocator.smallCacheSize",
        SMALL_CACHE_ENTRIES,
        "io.netty.allocator.normalCacheSize",
        NORMAL_CACHE_ENTRIES,
        // With the default of 4,096 objects of each kind, a thread can keep 3 MiB of heap.
        "io.netty.recycler.maxCapacityPerThread",
        512,
        // Vert.x would have a second set of arenas and caches.
        "vertx.reuseNettyAllocators",
        true,
        "jdk.virtualThreadScheduler.parallelism",
        eventLoops());
  }
}
