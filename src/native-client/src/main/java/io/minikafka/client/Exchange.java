package io.minikafka.client;

import io.minikafka.codec.MalformedException;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Frames;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request and its pending response. Only the {@link Connection} completes an exchange, normally
 * on its reader thread. A request that the connection does not accept fails on the caller's thread.
 */
final class Exchange<R> {
  private final Call<?, R> call;
  private final CompletableFuture<R> answer = new CompletableFuture<>();
  final int bytes;
  final long askedNanos;
  final int timeoutMs;

  /** The start of the timeout. Guarded by the connection's lock. */
  private long sinceNanos;

  /**
   * The encoded request; null once written. Handed to the writing thread under the connection's
   * lock.
   */
  @Nullable Frame frame;

  /**
   * Whether writing has begun. It is set before the first byte is written, and never after the
   * connection has closed.
   */
  private volatile boolean begun;

  Exchange(Call<?, R> call, Frame frame, long askedNanos, int timeoutMs) {
    this.call = call;
    this.frame = frame;
    this.bytes = frame.bytes();
    this.askedNanos = askedNanos;
    this.sinceNanos = askedNanos;
    this.timeoutMs = timeoutMs;
  }

  /**
   * Returns the response. It fails with {@link ServerException} after a rejection, and with {@link
   * ConnectionException} if none arrives.
   */
  CompletableFuture<R> answer() {
    return answer;
  }

  /**
   * Whether the broker may have received any of the request. The result no longer changes once
   * {@link #answer} has failed.
   */
  boolean mayHaveBeenSent() {
    return begun;
  }

  void begin(long nowNanos) {
    begun = true;
    sinceNanos = nowNanos;
  }

  /** Moves the start of the timeout forward to {@code nanos}, but never back. */
  void waitFrom(long nanos) {
    if (nanos - sinceNanos > 0) {
      sinceNanos = nanos;
    }
  }

  long deadlineNanos() {
    return sinceNanos + timeoutMs * 1_000_000L;
  }

  void fail(MinikafkaException why) {
    answer.completeExceptionally(why);
  }

  /**
   * Decodes the response.
   *
   * @return an action that completes the future
   * @throws MalformedException if the response is invalid; the future stays incomplete
   */
  Runnable read(int error, ByteBuffer body) {
    if (error != ErrorCode.NONE.code()) {
      ServerException refusal = refusal(ErrorCode.of(error), error, body);
      return () -> answer.completeExceptionally(refusal);
    }
    R response = call.response().readAll(body);
    return () -> answer.complete(response);
  }

  private ServerException refusal(ErrorCode error, int code, ByteBuffer body) {
    String name = error.code() == code ? error.name() : "error " + code;
    if (!body.hasRemaining()) {
      return new ServerException(error, "the server returned %s for %s".formatted(name, call));
    }
    return new ServerException(error, name + ": " + Frames.Failure.CODEC.read(body).message());
  }

  @Override
  public String toString() {
    return call.toString();
  }
}
