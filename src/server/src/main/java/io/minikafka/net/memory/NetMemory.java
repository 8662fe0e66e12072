package io.minikafka.net.memory;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.codec.Blob;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.internal.PlatformDependent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Accounts for the memory that all connections use for request frames and unsent responses. Frames
 * and responses share one limit, {@link #limitBytes()}. Thread-safe.
 *
 * <p><b>Frames</b> reserve their whole length, so they never wait half read. A frame is admitted
 * whenever usage is below its threshold, however long the frame is. Otherwise it waits in a {@link
 * FrameQueue}, of which small and large frames each have one.
 *
 * <p>Large frames have the lowest threshold, which leaves a reserve for small frames. The bytes by
 * which the last large frame exceeds that threshold, the <em>overshoot</em>, do not count against
 * the reserve. For example, with a limit of 8 MiB, large frames are admitted below 7 MiB. If one of
 * 3 MiB arrives at 6 MiB, usage is 9 MiB, and small frames can raise it to 10 MiB. Frames thus
 * exceed the limit by at most one large frame and a few small ones.
 *
 * <p><b>Responses</b> always get memory if they are small. A large response may be refused ({@link
 * #answerRoom}) or spilled to a file ({@link #hasSpaceFor}). While responses use over a quarter of
 * the limit ({@link #hasManyAnswers}), a client's fetches wait until it has read its earlier
 * responses.
 *
 * <p>Response bytes between 50% and 100% of the limit are not counted against frames, so that
 * stalled readers cannot block producers. For example, with a limit of 100 MiB, 80 MiB of responses
 * leave 50 MiB for frames. If very many clients raise responses to 110 MiB, 40 MiB are left.
 *
 * <p>Records that are read ahead count against none of these limits; see {@link SpareMemory}.
 */
public final class NetMemory implements BufferPool {
  /** The memory that a response may always use for records. */
  static final int LEAST_ROOM_BYTES = 64 << 10;

  /** A response without records may always be this large. */
  private static final int LEAST_ANSWER_BYTES = 1 << 20;

  /** A response may take one eighth of the free memory, so that some always remains. */
  private static final int SHARE = 8;

  /** The reservation of the longest small frame: 16 KiB, and the overhead of a request. */
  private static final int SMALL_BYTES = 17 << 10;

  private final long limitBytes;
  private final RequestHeap heap;
  private final Function<ByteBuffer, Optional<Blob>> spill;
  private final AtomicLong failedSpills = new AtomicLong();
  private final AtomicLong pausedConnections = new AtomicLong();

  private final AtomicLong arrivals = new AtomicLong();
  private final AtomicLong frames = new AtomicLong();
  private final AtomicLong answers = new AtomicLong();
  private final SpareMemory spare = new SpareMemory(this);

  private final Object lock = new Object();

  // Changed only under the lock.
  private final FrameQueue small = new FrameQueue();
  private final FrameQueue large = new FrameQueue();
  private volatile long overshootBytes;

  /**
   * Returns the highest limit that this process can afford, both for all frames together and for
   * one frame. That is a quarter of what remains of Netty's direct memory after {@code otherBytes},
   * but at least a sixteenth of all direct memory. The other three quarters are for the overshoot,
   * the reads of paused connections, and responses.
   *
   * @param otherBytes direct memory kept for the overhead of Netty's pool and for other users
   */
  public static long affordableBytes(long otherBytes) {
    long most = maxDirectBytes();
    return Math.max(most / 16, (most - otherBytes) / 4);
  }

  public static long maxDirectBytes() {
    return PlatformDependent.maxDirectMemory();
  }

  /**
   * @param limitBytes direct memory for frames and responses
   * @param heapLimitBytes heap for decoded requests
   * @param spill see {@link BufferPool#spill}
   */
  public NetMemory(
      long limitBytes, long heapLimitBytes, Function<ByteBuffer, Optional<Blob>> spill) {
    this.heap = new RequestHeap(heapLimitBytes);
    this.spill = spill;
    this.limitBytes = limitBytes;
  }

  public long limitBytes() {
    return limitBytes;
  }

  public long usedBytes() {
    return frames.get() + answers.get();
  }

  /** Returns the memory for records that are read ahead, which {@link #usedBytes} omits. */
  public long spareBytes() {
    return spare.bytes();
  }

  public RequestHeap heap() {
    return heap;
  }

  /**
   * Records that a connection stopped or resumed reading. A paused connection keeps its last read
   * buffer.
   */
  public void connectionPaused(boolean paused) {
    pausedConnections.addAndGet(paused ? 1 : -1);
  }

  /** Whether read buffers of this size, kept by all paused connections, would exceed the limit. */
  public boolean hasManyPaused(int readBytes) {
    return pausedConnections.get() * readBytes > limitBytes;
  }

  /** Returns how many frames wait for memory. */
  public int waiting() {
    return small.size() + large.size();
  }

  /** Whether so little memory is free that copies should be avoided. */
  public boolean isShort() {
    return usedBytes() > limitBytes / 2;
  }

  /** Whether so little memory is free that large frames will soon have to wait. */
  public boolean isNearlyFull() {
    return usedBytes() > limitBytes / 4 * 3;
  }

  /** Whether any frame waits for memory. */
  public boolean isContended() {
    return waiting() > 0;
  }

  /**
   * Whether responses use so much memory that a client should read its earlier ones before getting
   * another.
   */
  public boolean hasManyAnswers() {
    return answers.get() > limitBytes / 4;
  }

  /** Returns the next {@link Reservation#arrival}. */
  public long nextArrival() {
    return arrivals.incrementAndGet();
  }

  /**
   * Reserves a frame's memory, or queues the frame and returns false. Free the memory with {@link
   * #releaseFrame} or {@link #cancel}.
   *
   * @param complete whether all of the frame has arrived. Half of the reserve is only for such
   *     frames, so that stalled senders cannot take all of it.
   */
  public boolean reserve(Reservation frame, boolean complete) {
    FrameQueue queue = queue(frame.bytes());
    // Most frames are small, so they avoid the lock. Each event loop can thus admit one too many.
    if (queue == small && (complete || small.size() == 0) && admitsSmall(complete)) {
      take(frame);
      return true;
    }
    synchronized (lock) {
      if (queue == large && large.size() == 0 && admitsLarge()) {
        take(frame);
        return true;
      }
      queue.add(frame);
    }
    // Another thread may have released memory before it could see this frame.
    grant();
    return false;
  }

  /** Removes a frame from its queue, or releases its memory if that has been granted. */
  public void cancel(Reservation frame) {
    boolean waited;
    synchronized (lock) {
      waited = queue(frame.bytes()).remove(frame);
    }
    if (!waited) {
      releaseFrame(frame.bytes());
    }
  }

  /** Releases the memory of one frame. */
  public void releaseFrame(long bytes) {
    if (queue(bytes) == small) {
      release(bytes);
      return;
    }
    synchronized (lock) {
      frames.addAndGet(-bytes);
      overshootBytes = Math.max(0, overshootBytes - bytes);
    }
    grantIfSomebodyWaits();
  }

  private FrameQueue queue(long bytes) {
    return bytes <= SMALL_BYTES ? small : large;
  }

  /** Without the second case, small frames could starve large ones. */
  private boolean admitsLarge() {
    return load() < largeThreshold() || (overshootBytes == 0 && load() < limitBytes);
  }

  private long largeThreshold() {
    return limitBytes - limitBytes / 8;
  }

  /**
   * Responses count only once they exceed the limit by themselves, because slow readers can keep
   * the sum above it until a heartbeat has timed out.
   */
  private boolean admitsSmall(boolean complete) {
    long threshold = complete ? limitBytes : limitBytes - limitBytes / 16;
    return (answers.get() <= limitBytes ? frames.get() - overshootBytes : load()) < threshold;
  }

  private Reservation take(Reservation frame) {
    frames.addAndGet(frame.bytes());
    if (queue(frame.bytes()) == large) {
      overshootBytes = Math.clamp(load() - largeThreshold(), 0, frame.bytes());
    }
    return frame;
  }

  /** Counts more memory for a received frame, even beyond the limit. Later frames then wait. */
  public void addToFrames(long bytes) {
    frames.addAndGet(bytes);
  }

  /** Releases memory that {@link #addToFrames} has counted. */
  public void release(long bytes) {
    frames.addAndGet(-bytes);
    grantIfSomebodyWaits();
  }

  /**
   * Returns the maximum size of the next response built in memory: a quarter of the limit minus the
   * unsent responses, but at least 1 MiB.
   */
  public long answerRoom() {
    return Math.max(LEAST_ANSWER_BYTES, limitBytes / 4 - answers.get());
  }

  /** Counts memory for responses, even beyond the limit. */
  public void addAnswers(long bytes) {
    answers.addAndGet(bytes);
    spare.reclaimIfNeeded();
  }

  public void releaseAnswers(long bytes) {
    answers.addAndGet(-bytes);
    grantIfSomebodyWaits();
  }

  private void grantIfSomebodyWaits() {
    if (isContended()) {
      grant();
    }
  }

  private void grant() {
    List<Reservation> granted = new ArrayList<>();
    synchronized (lock) {
      while (large.size() > 0 && admitsLarge()) {
        granted.add(take(large.removeNext()));
      }
      while (small.size() > 0 && admitsSmall(false)) {
        granted.add(take(small.removeNext()));
      }
    }
    granted.forEach(frame -> frame.onGranted().run());
  }

  /** Returns the usage that counts when frames are admitted. */
  private long load() {
    return frames.get() + answersLoad();
  }

  private long answersLoad() {
    long bytes = answers.get();
    return Math.min(bytes, limitBytes / 2) + Math.max(0, bytes - limitBytes);
  }

  @Override
  public int room() {
    long most = Math.min(limitBytes / 2, limitBytes - frames.get());
    long share = (most - answers.get()) / SHARE;
    return (int) Math.max(LEAST_ROOM_BYTES, Math.min(share, Integer.MAX_VALUE));
  }

  @Override
  public boolean hasSpaceFor(int bytes) {
    return bytes <= room() || answers.get() + bytes <= limitBytes / 2;
  }

  @Override
  public Optional<Spare> reserveSpare(int bytes, Runnable onNeeded) {
    return spare.reserve(bytes, onNeeded);
  }

  @Override
  public Optional<Blob> spill(ByteBuffer records) {
    Optional<Blob> file = spill.apply(records);
    if (file.isEmpty()) {
      failedSpills.incrementAndGet();
    }
    return file;
  }

  /**
   * Returns the number of failed spills. While it increases, readers compete for memory because no
   * temporary file is available.
   */
  public long failedSpills() {
    return failedSpills.get();
  }

  @Override
  public boolean isExhausted() {
    return answers.get() > limitBytes / 4 * 3;
  }

  /**
   * Returns an empty direct buffer for bytes that are already counted. Pass it to {@link #recycle}.
   */
  public ByteBuf allocate(ByteBufAllocator forSmall, int bytes) {
    spare.reclaimIfNeeded();
    return bytes >= LargeBuffers.MIN_BYTES
        ? LargeBuffers.SHARED.allocate(bytes, freeBytes())
        : forSmall.directBuffer(bytes);
  }

  /**
   * Releases a buffer whose bytes are still counted. Large buffers are kept for reuse while they
   * fit into the free memory.
   */
  public void recycle(ByteBuf buffer) {
    if (LargeBuffers.SHARED.canKeep(buffer)) {
      LargeBuffers.SHARED.keep(buffer, freeBytes() + buffer.capacity());
    } else {
      buffer.release();
    }
  }

  private long freeBytes() {
    return limitBytes - usedBytes() - spare.bytes();
  }

  /** Frees recycled buffers that are no longer in demand. Call it periodically. */
  public void trim() {
    LargeBuffers.SHARED.trim();
  }

  @Override
  public Loan take(int bytes) {
    // Counted first: a large allocation is slow, and other threads must not see the space as free.
    addAnswers(bytes);
    try {
      ByteBuf buffer = allocate(PooledByteBufAllocator.DEFAULT, bytes);
      return new PooledLoan(this, buffer.writerIndex(bytes), bytes);
    } catch (RuntimeException | Error e) {
      releaseAnswers(bytes);
      throw e;
    }
  }
}
