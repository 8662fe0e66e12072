package io.minikafka.log.state;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The operations on a log that exclude each other. Each lasts until its scope is closed, on the
 * same thread. Reads need none of them.
 */
public final class LogLocks {
  private final ReentrantLock end = new ReentrantLock();
  private final ReentrantLock segments = new ReentrantLock();
  private final ReentrantLock flush = new ReentrantLock();
  private final Scope endScope = end::unlock;
  private final Scope segmentsScope = segments::unlock;

  public interface Scope extends AutoCloseable {
    @Override
    void close();
  }

  /** For writing to the active segment, or replacing it. Allocates nothing. */
  public Scope changeEnd() {
    end.lock();
    return endScope;
  }

  public boolean isEndChanging() {
    return end.isLocked();
  }

  /** For removing or replacing sealed segments. Begin it before {@link #changeEnd}. */
  public Scope changeSegments() {
    assert !end.isHeldByCurrentThread() || segments.isHeldByCurrentThread() : "lock order";
    segments.lock();
    return segmentsScope;
  }

  /** For moving the durable offset. It is not a scope, because a journal round only tries it. */
  public Lock flush() {
    return flush;
  }

  boolean holdsEnd() {
    return end.isHeldByCurrentThread();
  }

  boolean holdsSegments() {
    return segments.isHeldByCurrentThread();
  }

  boolean holdsFlush() {
    return flush.isHeldByCurrentThread();
  }
}
