package io.minikafka.net.http;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the heap that the open calls of the HTTP port hold. Thread-safe.
 *
 * <p>Over the limit, the connection that holds the most is closed, so no client can lock out a
 * health probe or an administrator. While unauthenticated connections hold over half of the limit,
 * only they are closed. While incomplete request bodies hold over a quarter, the connection with
 * the most of those is closed, because many slow senders each hold less than one busy client. A
 * well-behaved client gets an error before that, from the lower limits on streaming calls and on
 * the memory of one connection.
 */
public final class CallMemory {
  /** The state of one call in Netty, Vert.x and gRPC, without its headers and messages. */
  static final int CALL_BYTES = 8 << 10;

  private static final int TYPICAL_REQUEST_BYTES = 2 << 10;

  /** The state of a call that waits for a job. */
  public static final int WAITING_CALL_BYTES = CALL_BYTES + TYPICAL_REQUEST_BYTES;

  private final long limitBytes;

  // Guarded by this. Least recently changed first, which decides ties.
  private final Map<HttpConnection, Usage> usage = new LinkedHashMap<>();
  private long usedBytes;
  private long unauthenticatedBytes;
  private long uploadBytes;

  /**
   * @param uploadBytes the part of {@code bytes} in large request bodies that are still arriving
   * @param singleResponse whether the client is just reading one response, as a scraper does
   */
  record Usage(long bytes, long uploadBytes, boolean authenticated, boolean singleResponse) {
    /**
     * The size by which a connection is chosen for closing. It is capped for a single response: a
     * metrics page is large, but its reader is not the cause of the shortage.
     */
    private long rank() {
      return singleResponse ? Math.min(bytes, 2 * CALL_BYTES) : bytes;
    }
  }

  public CallMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /**
   * How many streaming calls may be open in total. They are long-lived, so they get only half the
   * memory.
   */
  public long maxStreamingCalls() {
    return limitBytes / 2 / CALL_BYTES;
  }

  /** How many calls may wait for a job: 97 in 256 MiB. They fit beside all streaming calls. */
  public long maxWaitingCalls() {
    return limitBytes * 5 / 12 / WAITING_CALL_BYTES;
  }

  /** The heap that responses with jobs may use to write more at once. */
  public long maxJobResponseBytes() {
    return limitBytes / 4;
  }

  /** The value for HTTP/2's MAX_CONCURRENT_STREAMS. Clients queue any further calls. */
  public long maxCallsPerConnection() {
    return connectionLimitBytes() / (CALL_BYTES + TYPICAL_REQUEST_BYTES);
  }

  long connectionLimitBytes() {
    return limitBytes / 4 * 3;
  }

  /** Records what a connection holds now. The caller must close the returned connections. */
  synchronized List<HttpConnection> update(HttpConnection connection, Usage now) {
    release(connection);
    if (now.bytes > 0) {
      usage.put(connection, now);
      usedBytes += now.bytes;
      uploadBytes += now.uploadBytes;
      unauthenticatedBytes += now.authenticated ? 0 : now.bytes;
    }
    List<HttpConnection> evicted = new ArrayList<>();
    while (usedBytes > limitBytes) {
      boolean spareAuthenticated = unauthenticatedBytes > limitBytes / 2;
      boolean uploadsFirst = uploadBytes > limitBytes / 4;
      Comparator<Usage> order =
          Comparator.<Usage>comparingLong(one -> uploadsFirst ? one.uploadBytes : 0)
              .thenComparingLong(Usage::rank);
      HttpConnection largest =
          usage.entrySet().stream()
              .filter(entry -> !(spareAuthenticated && entry.getValue().authenticated))
              .max(Map.Entry.comparingByValue(order))
              .orElseThrow()
              .getKey();
      release(largest);
      evicted.add(largest);
    }
    return evicted;
  }

  synchronized void release(HttpConnection connection) {
    Usage old = usage.remove(connection);
    if (old != null) {
      usedBytes -= old.bytes;
      uploadBytes -= old.uploadBytes;
      unauthenticatedBytes -= old.authenticated ? 0 : old.bytes;
    }
  }
}
