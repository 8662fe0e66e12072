package io.minikafka.app.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.minikafka.PoolSizes;
import io.minikafka.TransferLimits;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.net.memory.NetMemory;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Divides the heap among everything that grows with data, metadata or requests. The engine receives
 * each share as a plain number. Any thread.
 *
 * <p>The shares add up to 95% of the heap beyond {@link #BASE_BYTES}. The rest is a margin for
 * errors in the estimates of object sizes. Network buffers are direct memory and have their own
 * limit.
 *
 * <p>Searches and compaction need memory only while they run, so they also borrow what topics and
 * groups do not use. A lender never waits for a borrower: if it grows meanwhile, the margin covers
 * the loan until the search or the compaction pass ends.
 */
public final class MemoryBudget {
  /** An idle broker retains 11 MiB; the rest covers fixed I/O buffers and short-lived objects. */
  private static final long BASE_BYTES = 16 << 20;

  /** A bucket's HTTP client, the index of its cache, and the buffers of a recovery point. */
  private static final long BUCKET_BYTES = 5 << 20;

  /**
   * Half a schedule's window must last while its log is read. With this loan, that is 80 seconds at
   * 300 jobs a second in 256 MiB, which is enough for ten million jobs at 30 MB/s.
   */
  private static final int SCHEDULES_LOAN_PERCENT = 10;

  private static final int JOB_IDS_LOAN_PERCENT = 2;

  /** What the heap is used for. */
  public enum Share {
    /**
     * Topics and open partitions; sized so that a 128 MiB heap holds 10,000 partitions. The schema
     * registry's index may take a third.
     */
    METADATA(38),
    /** The key map of the running compaction. With less memory it needs more passes. */
    COMPACTION(2, 8),
    /** Group members and committed offsets. */
    GROUPS(10),
    /** Decoded requests, parked fetches and responses of the data port. */
    REQUESTS(8),
    /** Fetch and share sessions; in a 128 MiB heap, consumers get 7,800 subscribed partitions. */
    FETCH_SESSIONS(3),
    /** Open connections of the data port. */
    CONNECTIONS(5),
    /** Per-partition and per-group time series. */
    METRICS(5),
    /** The recent lag of each group, and its summary in the metrics. */
    LAG_HISTORY(1),
    /** Sealed local segments. A cluster counts them in its file table instead. */
    SEGMENTS(5),
    /** Cached segment indexes. */
    INDEX_CACHE(3),
    /** Unsent gRPC responses, reset plans and lag caches. */
    ADMIN(4),
    /** Running searches and their responses. */
    SEARCHES(1, 2),
    /**
     * Parsed schemas for decoding. Each queue of the built-in registry may briefly hold as much.
     */
    SCHEMAS(1),
    /** Open calls of the HTTP port, with their requests and unsent metrics pages. */
    HTTP_CALLS(5),
    /** The state of idempotent producers; at least one for each partition that fits. */
    PRODUCERS(4);

    private final int percent;
    private final int maxLoanPercent;

    Share(int percent) {
      this(percent, 0);
    }

    Share(int percent, int maxLoanPercent) {
      this.percent = percent;
      this.maxLoanPercent = maxLoanPercent;
    }
  }

  private final long heapBytes;
  private final Map<String, Long> lowered = new ConcurrentSkipListMap<>();
  private final Map<Share, LongSupplier> lenders = new ConcurrentHashMap<>();
  private volatile BooleanSupplier hasSchedules = () -> false;
  private volatile LongSupplier jobIdsUsedBytes = () -> 0;

  /** The unused memory that the last recovery point needed. */
  private volatile long recoveryPointLoanBytes;

  public MemoryBudget(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  public static MemoryBudget ofThisProcess() {
    return ofEngine(isSet("minikafka.cluster.peers"), isSet("minikafka.bucket.url"));
  }

  private static boolean isSet(String setting) {
    return ConfigProvider.getConfig().getOptionalValue(setting, String.class).isPresent();
  }

  /** The engine divides what a cluster's replica and a bucket leave. */
  public static MemoryBudget ofEngine(boolean inCluster, boolean hasBucket) {
    return new MemoryBudget(
        Runtime.getRuntime().maxMemory()
            - (inCluster ? replicaBytes() : 0)
            - (hasBucket ? BUCKET_BYTES + remoteSegmentBytes() : 0));
  }

  /** The heap for the list of the segments in a bucket. */
  public static long remoteSegmentBytes() {
    return Runtime.getRuntime().maxMemory() / 20;
  }

  /** The heap for a cluster's queued writes, remote reads and file table. */
  public static long replicaBytes() {
    return Runtime.getRuntime().maxMemory() / 8 * 3;
  }

  /** Transfers also use direct memory, which an operator may have limited to less than the heap. */
  public static TransferLimits transferLimits() {
    Runtime runtime = Runtime.getRuntime();
    return TransferLimits.of(
        Math.min(runtime.maxMemory(), NetMemory.maxDirectBytes()), runtime.availableProcessors());
  }

  /** The same for the pools. This must not load Netty, whose properties they set. */
  public static PoolSizes poolSizes() {
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    long directBytes = Long.parseLong(jvm.getVMOption("MaxDirectMemorySize").getValue());
    PoolSizes byHeap = PoolSizes.ofThisProcess();
    return directBytes > 0 && directBytes < byHeap.heapBytes()
        ? new PoolSizes(directBytes, byHeap.cores())
        : byHeap;
  }

  public long heapBytes() {
    return heapBytes;
  }

  /**
   * Lowers a configured value to what the memory allows, and records it for {@link #logLowered}.
   */
  public long atMost(long limit, String setting, long configured) {
    if (configured > limit) {
      lowered.put(setting, limit);
    }
    return Math.min(configured, limit);
  }

  public void logLowered() {
    if (!lowered.isEmpty()) {
      System.getLogger(MemoryBudget.class.getName())
          .log(
              System.Logger.Level.INFO,
              "Lowered minikafka.* settings to fit the available memory (heap %d MiB): %s"
                  .formatted(heapBytes >> 20, lowered));
    }
  }

  /** The smallest broker logs nothing. */
  public static void logTransferLimits(BrokerSettings settings) {
    TransferLimits limits = transferLimits();
    if (limits.size() == 1) {
      return;
    }
    String line =
        "Sized for this machine: %d flush threads, %d workers"
            .formatted(settings.storage().forcers(), settings.storage().workers());
    if (settings.bucket().url().isPresent()) {
      line +=
          ", %d offload threads, %d downloads"
              .formatted(limits.offloadThreads(), limits.partDownloads());
    }
    if (settings.cluster().peers().isPresent()) {
      line +=
          ", up to %d MiB of unconfirmed writes"
              .formatted(limits.queuedBytes(ClusterMode.isOnBucket(settings)) >> 20);
    }
    System.getLogger(MemoryBudget.class.getName()).log(System.Logger.Level.INFO, line);
  }

  /** The heap that a share always has, without loans. */
  public long bytes(Share share) {
    return percent(share.percent);
  }

  private long percent(int percent) {
    return Math.max(heapBytes - BASE_BYTES, heapBytes / 4) / 100 * percent;
  }

  /**
   * Lets searches and compaction borrow what this share does not use.
   *
   * @param usedBytes called on any thread; must not block
   */
  public void lendUnused(Share share, LongSupplier usedBytes) {
    lenders.put(share, usedBytes);
  }

  /** The heap for searches at present. They borrow first, because a user is waiting for them. */
  public long searchBytes() {
    return withLoan(Share.SEARCHES, unusedBytes());
  }

  /** The heap for the key map of a compaction pass that begins now, up to the configured size. */
  public LongSupplier compactionBytes(long configured) {
    long most = withLoan(Share.COMPACTION, Long.MAX_VALUE);
    long limit = atMost(most, "storage.compaction-memory-bytes", configured);
    return () -> {
      long lent = hasSchedules.getAsBoolean() ? schedulesPartOfCompaction() : 0;
      return Math.min(limit, Math.max(compactionPoolBytes() - lent, bytes(Share.COMPACTION) / 2));
    };
  }

  private long compactionPoolBytes() {
    return withLoan(Share.COMPACTION, unusedBytes() - percent(Share.SEARCHES.maxLoanPercent));
  }

  /**
   * The heap for the next jobs of all schedules at present. They return a loan at their next step,
   * by evicting jobs.
   */
  public long scheduleBytes() {
    return schedulesPartOfCompaction() + schedulesLoan();
  }

  /**
   * Compaction's share, and half of its loan. Compaction keeps at least half of its share, which
   * the margin covers.
   */
  private long schedulesPartOfCompaction() {
    return (bytes(Share.COMPACTION) + compactionPoolBytes()) / 2;
  }

  private long schedulesLoan() {
    return Math.clamp(unlentBytes() - recoveryPointLoanBytes, 0, percent(SCHEDULES_LOAN_PERCENT));
  }

  public void lendToSchedulesWhile(BooleanSupplier inUse) {
    hasSchedules = inUse;
  }

  /**
   * The heap for the IDs of recent jobs, from the first such job on. They never return this loan,
   * so the margin covers it if the lenders fill their shares.
   */
  public long jobIdBytes() {
    return percent(JOB_IDS_LOAN_PERCENT);
  }

  /** The other borrowers get that much less, the schedules first. */
  public void lendToJobIds(LongSupplier usedBytes) {
    jobIdsUsedBytes = usedBytes;
  }

  /**
   * Returns the heap for a recovery point's list of local segments: a fixed part, which the
   * bucket's buffers and the margin cover, and what searches and compaction cannot take. Until the
   * next call, schedules borrow only what the list does not need, because a point that lacks memory
   * omits records.
   */
  public long reserveForRecoveryPoint(long neededBytes) {
    long fixedBytes = heapBytes / 25;
    recoveryPointLoanBytes = Math.max(0, neededBytes - fixedBytes);
    return fixedBytes + unlentBytes();
  }

  /** The unused memory that searches and compaction cannot take. */
  private long unlentBytes() {
    long forOthers = percent(Share.SEARCHES.maxLoanPercent + Share.COMPACTION.maxLoanPercent);
    return Math.max(0, unusedBytes() - forOthers);
  }

  private long withLoan(Share share, long availableBytes) {
    return bytes(share) + Math.clamp(availableBytes, 0, percent(share.maxLoanPercent));
  }

  /** A lender that exceeds its share, as stored state may, reduces what the others lend. */
  private long unusedBytes() {
    return lenders.entrySet().stream()
            .mapToLong(lender -> bytes(lender.getKey()) - lender.getValue().getAsLong())
            .sum()
        - jobIdsUsedBytes.getAsLong();
  }

  /**
   * The part of {@link Share#LAG_HISTORY} for the summaries of lag. Those of queues have another.
   */
  public long lagSummaryBytes() {
    return bytes(Share.LAG_HISTORY) / 4;
  }

  /** For each of the three users of {@link Share#ADMIN}. */
  public long adminPartBytes() {
    return bytes(Share.ADMIN) / 3;
  }

  /**
   * A partition has six series, a topic four and a group's partition up to four, of about 1 KiB
   * each.
   */
  public long meteredPartitions() {
    return bytes(Share.METRICS) / (14 << 10);
  }
}
