package io.minikafka.frontend.kafka;

import io.minikafka.broker.session.DataSession;
import io.minikafka.net.FrameFilter;
import io.minikafka.net.Request;
import io.minikafka.net.WireProtocol;
import io.minikafka.time.LogRateLimiter;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes Kafka connections. The first one loads the handlers and the classes of kafka-clients,
 * so start-up does not pay for them. Any thread.
 */
public final class KafkaProtocol implements WireProtocol {
  private static final System.Logger LOG = System.getLogger(KafkaProtocol.class.getName());

  /** The shortest frame is a PLAIN token with a one-byte name and password. */
  private static final Framing FRAMING = new Framing(ByteOrder.BIG_ENDIAN, 4);

  private final LogRateLimiter warnings = new LogRateLimiter(Duration.ofSeconds(10));
  private final Supplier<CompletableFuture<ApiTable>> loader;

  // Guarded by this.
  private @Nullable CompletableFuture<ApiTable> table;

  /** The loader is called once, on an event loop, and builds the table on another thread. */
  public KafkaProtocol(Supplier<CompletableFuture<ApiTable>> loader) {
    this.loader = loader;
  }

  @Override
  public Framing framing() {
    return FRAMING;
  }

  @Override
  public FrameFilter oversizedFrameFilter(int maxFrameBytes) {
    return new OversizedProduce(maxFrameBytes);
  }

  @Override
  public boolean copiesRecords() {
    return true;
  }

  @Override
  public boolean isProduce(ByteBuffer frame) {
    return frame.getShort(frame.position()) == KafkaApi.PRODUCE;
  }

  @Override
  public boolean mayBeOneWay(ByteBuffer frame) {
    return isProduce(frame) && ProduceAcks.mayBeZero(frame);
  }

  @Override
  public boolean mayBeDeparture(ByteBuffer frame) {
    return KafkaApi.mayBeDeparture(frame.getShort(frame.position())) && table().isDone();
  }

  /** The fifth byte is the high byte of a Kafka API key, always 0, or a native API, never 0. */
  @Override
  public boolean recognizes(int firstFour, int fifth) {
    return firstFour >>> 24 < 4 && fifth <= 0;
  }

  @Override
  public Consumer<Request> open(DataSession session, SocketAddress local, SocketAddress remote) {
    CompletableFuture<ApiTable> loading = table();
    if (!loading.isDone()) {
      session.pauseUntil(loading);
    }
    return new KafkaConnection(
        this, loading, session, (InetSocketAddress) local, (InetSocketAddress) remote);
  }

  private synchronized CompletableFuture<ApiTable> table() {
    if (table == null) {
      table =
          loader
              .get()
              .whenComplete((_, failure) -> {
                if (failure != null) {
                  LOG.log(Level.ERROR, "Cannot load the Kafka protocol", failure);
                }
              });
    }
    return table;
  }

  /** Limits the rate of warnings, because a rejected client reconnects forever. */
  void warn(long nowNanos, String message) {
    LOG.log(warnings.tryAcquire(nowNanos) ? Level.WARNING : Level.DEBUG, message);
  }
}
