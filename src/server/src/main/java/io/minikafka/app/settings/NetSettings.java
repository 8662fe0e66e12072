package io.minikafka.app.settings;

import static io.minikafka.app.settings.Range.DAY_MS;
import static io.minikafka.app.settings.Range.GIB;
import static io.minikafka.app.settings.Range.KIB;

import io.smallrye.config.WithDefault;

/** Limits of the data port, {@code minikafka.net.*}. */
public interface NetSettings {
  String DEFAULT_FRAME_TIMEOUT_MS = "30000";
  String DEFAULT_MAX_CONNECTIONS = "10000";

  /**
   * Network threads. 0 uses one per 128 MiB of memory, up to one per processor. More threads can
   * lower the largest request.
   */
  @Local
  @WithDefault("0")
  @Range(min = 1, max = 1024, or = 0)
  int eventLoops();

  /**
   * Largest request. A larger Kafka Produce is stored in parts, and a native one gets
   * MESSAGE_TOO_LARGE; others close the connection. Capped by memory.
   */
  @Local
  @WithDefault("67108864")
  @Range(min = 64 * KIB, max = GIB)
  @KafkaProperty("socket.request.max.bytes")
  int maxFrameBytes();

  /**
   * [Open connections](limits.md#connections). Also limited by the next setting. Capped by memory.
   */
  @Local
  @WithDefault(DEFAULT_MAX_CONNECTIONS)
  @Range(min = 1, max = 1_000_000)
  @KafkaProperty("max.connections")
  int maxConnections();

  /** Share of the open-file limit ({@code ulimit -n}) available to connections. */
  @Local
  @WithDefault("25")
  @Range(min = 1, max = 90)
  int connectionDescriptorsPercent();

  /** Closes a silent connection that has no request in flight. 0 disables it. */
  @Local
  @WithDefault("600000")
  @Range(min = 1, max = DAY_MS, or = 0)
  @KafkaProperty("connections.max.idle.ms")
  long idleTimeoutMs();

  /**
   * Time allowed to send one frame. Unless you set it, a produce request gets this time for every
   * 16 KiB.
   */
  @Local
  @WithDefault(DEFAULT_FRAME_TIMEOUT_MS)
  @Range(min = 1, max = DAY_MS)
  long frameTimeoutMs();

  /**
   * Closes a client that stops reading a response. Slow readers are closed sooner under memory
   * pressure.
   */
  @Local
  @WithDefault("30000")
  @Range(min = 1, max = DAY_MS)
  long sendTimeoutMs();

  /**
   * Buffered request and response bytes at which the broker stops reading a connection. One larger
   * frame is still served. Must not exceed the total.
   */
  @Local
  @WithDefault("33554432")
  @Range(min = 64 * KIB)
  long connectionInFlightBytes();

  /** The same limit for all connections together. Capped by memory. */
  @Local
  @WithDefault("268435456")
  @Range(min = 64 * KIB)
  long totalInFlightBytes();

  /**
   * Fetches waiting for records. Outside a fetch session, every 32 partitions count as one more
   * fetch. One connection may use 1% of the limit, or 16 if that is more.
   */
  @Local
  @WithDefault("10000")
  @Range(min = 1, max = 10_000_000)
  int maxParkedFetches();

  /** Cap on the wait time of a fetch. */
  @Local
  @WithDefault("60000")
  @Range(min = 1, max = DAY_MS)
  long maxFetchWaitMs();

  /** Cap on the record bytes in a fetch response. A larger first entry is still returned. */
  @Local
  @WithDefault("16777216")
  @Range(min = KIB, max = GIB)
  @KafkaProperty("fetch.max.bytes")
  int maxFetchBytes();

  /** Topics in one Metadata request. Large requests delay their event loop. */
  @Local
  @WithDefault("100000")
  @Range(min = 1, max = 1_000_000)
  int maxRequestTopics();

  /** File ranges of at least this size use sendfile; smaller ones are copied. */
  @Local
  @WithDefault("16384")
  @Range(min = 0, max = GIB)
  int sendfileMinBytes();

  /**
   * Socket send buffer (SO_SNDBUF). 0 keeps kernel autotuning. Linux caps other values at {@code
   * net.core.wmem_max}.
   */
  @Local
  @WithDefault("0")
  @Range(min = 64 * KIB, max = GIB, or = 0)
  int sendBufferBytes();
}
