package io.minikafka.app.settings;

import static io.minikafka.app.settings.Range.DAY_MS;

import io.smallrye.config.WithDefault;

/** Limits of the HTTP port, {@code minikafka.http.*}. */
public interface HttpSettings {
  /**
   * Open connections, capped at 1/16 of the open-file limit. At the limit, a new connection
   * replaces an idle one. Streams may use three quarters, and jobs half.
   */
  @Local
  @WithDefault("256")
  @Range(min = 4, max = 1_000_000)
  int maxConnections();

  /** Time allowed to send a request, from connecting or from its first byte. */
  @Local
  @WithDefault("10000")
  @Range(min = 1, max = DAY_MS)
  long requestTimeoutMs();

  /**
   * Closes a connection without requests. Open streams count as requests; pings do not. 0 disables
   * it.
   */
  @Local
  @WithDefault("600000")
  @Range(min = 1, max = DAY_MS, or = 0)
  long idleTimeoutMs();

  /** Closes a client that stops reading a response. */
  @Local
  @WithDefault("30000")
  @Range(min = 1, max = DAY_MS)
  long sendTimeoutMs();
}
