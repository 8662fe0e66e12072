package io.minikafka.broker.data;

import io.minikafka.directory.RecentLosses.Loss;
import java.util.regex.Pattern;

/**
 * What the requests on one Kafka connection show about its client. A tool and a stale consumer send
 * the same commit, and the application chooses the client ID. Any thread.
 */
public final class ClientIdentity {
  private static final Pattern LIBRDKAFKA = Pattern.compile("confluent-kafka.*|.*rdkafka.*");

  /** Enough for a tool to look up metadata and offsets before it connects to the coordinator. */
  private static final int MAX_STARTUP_REQUESTS = 20;

  enum Library {
    JAVA,
    LIBRDKAFKA,
    FRANZ_GO,
    OTHER
  }

  private volatile Library library = Library.OTHER;
  private volatile int firstCorrelationId = -1;
  private volatile int nextEpochAtConnect;
  private volatile boolean findsCoordinators;

  ClientIdentity() {}

  void onApiVersions(String softwareName, int correlationId, int nextEpoch) {
    if (firstCorrelationId < 0) {
      firstCorrelationId = correlationId;
      nextEpochAtConnect = nextEpoch;
    }
    library =
        switch (softwareName) {
          case "apache-kafka-java" -> Library.JAVA;
          case "kgo" -> Library.FRANZ_GO;
          default ->
              LIBRDKAFKA.matcher(softwareName).matches() ? Library.LIBRDKAFKA : Library.OTHER;
        };
  }

  public void onFindCoordinator() {
    findsCoordinators = true;
  }

  Library library() {
    return library;
  }

  /** Whether the library validates the leader epochs that it sends. */
  boolean validatesEpochs() {
    return library != Library.OTHER;
  }

  /**
   * Java's consumer commits on a separate connection, on which it never looks for a coordinator.
   */
  boolean commitsAsJavaAdmin() {
    return library == Library.JAVA && findsCoordinators;
  }

  /** A Java client numbers its requests across all connections, and can queue one to connect. */
  boolean startsJavaClient() {
    return library == Library.JAVA && firstCorrelationId >= 0 && firstCorrelationId <= 1;
  }

  /**
   * Whether the client that commits on this connection was created after the loss. librdkafka
   * connects to its coordinator when it starts, and continues its numbers after a reconnect.
   *
   * @param javaClientStarted a Java client with this host and client ID has started since the loss
   */
  boolean isNewerThan(Loss loss, boolean javaClientStarted) {
    return nextEpochAtConnect > loss.epoch()
        && switch (library) {
          case JAVA ->
              javaClientStarted
                  && firstCorrelationId > 1
                  && firstCorrelationId <= MAX_STARTUP_REQUESTS;
          case LIBRDKAFKA -> firstCorrelationId == 1;
          case FRANZ_GO, OTHER -> false;
        };
  }
}
