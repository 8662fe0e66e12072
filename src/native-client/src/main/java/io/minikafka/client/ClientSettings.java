package io.minikafka.client;

import io.minikafka.protocol.Frames;
import java.util.Optional;

/**
 * The connection settings of a producer, consumer or admin client. Immutable.
 *
 * @param server the broker's address
 * @param clientName the name that the broker shows for this client; default {@code minikafka-java}
 * @param connectTimeoutMs the timeout for connecting, and for each step of the handshake; default
 *     10,000. A lower value detects a dead host sooner, but may time out on a slow host
 * @param requestTimeoutMs how long a request waits for its response; default 30,000. A timeout is
 *     treated like a lost connection
 * @param outageMs how long the client retries before operations that need a connection fail;
 *     default 30,000. With 0 it makes one attempt
 * @param backoffMs the delay after the first failed attempt to connect, doubled after each further
 *     one; default 50
 * @param maxBackoffMs the longest such delay; default 2,000
 * @param maxFrameBytes the largest response that the client accepts; default 64 MiB
 * @param credentials the credentials for a broker with security enabled; default none
 * @param tls the TLS configuration; default plaintext
 */
public record ClientSettings(
    ServerAddress server,
    String clientName,
    int connectTimeoutMs,
    int requestTimeoutMs,
    int outageMs,
    int backoffMs,
    int maxBackoffMs,
    int maxFrameBytes,
    Optional<Credentials> credentials,
    Optional<Tls> tls) {
  private static final int MAX_MS = 24 * 60 * 60 * 1000;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range
   */
  public ClientSettings {
    Bounds.within("client name length", clientName.length(), 0, 200);
    Bounds.within("connectTimeoutMs", connectTimeoutMs, 1, MAX_MS);
    Bounds.within("requestTimeoutMs", requestTimeoutMs, 1, MAX_MS);
    Bounds.within("outageMs", outageMs, 0, MAX_MS);
    Bounds.within("backoffMs", backoffMs, 1, MAX_MS);
    Bounds.within("maxBackoffMs", maxBackoffMs, backoffMs, MAX_MS);
    Bounds.within("maxFrameBytes", maxFrameBytes, 1 << 10, 1 << 30);
  }

  /** Returns the default settings for a broker. */
  public static ClientSettings of(ServerAddress server) {
    return builder(server).build();
  }

  /** Returns a builder that starts with the defaults. */
  public static Builder builder(ServerAddress server) {
    return new Builder(server);
  }

  /** Builds {@link ClientSettings}, which describes each setting. Not thread-safe. */
  public static final class Builder {
    private final ServerAddress server;
    private String clientName = "minikafka-java";
    private int connectTimeoutMs = 10_000;
    private int requestTimeoutMs = 30_000;
    private int outageMs = 30_000;
    private int backoffMs = 50;
    private int maxBackoffMs = 2_000;
    private int maxFrameBytes = Frames.DEFAULT_MAX_FRAME_BYTES;
    private Optional<Credentials> credentials = Optional.empty();
    private Optional<Tls> tls = Optional.empty();

    private Builder(ServerAddress server) {
      this.server = server;
    }

    public Builder clientName(String value) {
      clientName = value;
      return this;
    }

    public Builder credentials(Credentials value) {
      credentials = Optional.of(value);
      return this;
    }

    public Builder tls(Tls value) {
      tls = Optional.of(value);
      return this;
    }

    public Builder connectTimeoutMs(int value) {
      connectTimeoutMs = value;
      return this;
    }

    public Builder requestTimeoutMs(int value) {
      requestTimeoutMs = value;
      return this;
    }

    public Builder outageMs(int value) {
      outageMs = value;
      return this;
    }

    /** Sets {@code backoffMs} and {@code maxBackoffMs}. */
    public Builder backoffMs(int first, int longest) {
      backoffMs = first;
      maxBackoffMs = longest;
      return this;
    }

    public Builder maxFrameBytes(int value) {
      maxFrameBytes = value;
      return this;
    }

    /**
     * Validates and returns the settings.
     *
     * @throws IllegalArgumentException if a setting is out of range
     */
    public ClientSettings build() {
      return new ClientSettings(
          server,
          clientName,
          connectTimeoutMs,
          requestTimeoutMs,
          outageMs,
          backoffMs,
          maxBackoffMs,
          maxFrameBytes,
          credentials,
          tls);
    }
  }
}
