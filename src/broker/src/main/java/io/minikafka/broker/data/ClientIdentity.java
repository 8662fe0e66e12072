package io.minikafka.broker.data;

import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * What the requests on one Kafka connection show about its client. A tool and a stale consumer send
 * the same commit, and the application chooses the client ID. Any thread.
 */
public final class ClientIdentity {
  private static final Pattern LIBRDKAFKA = Pattern.compile("confluent-kafka.*|.*rdkafka.*");

  /** Enough for a tool to look up metadata and offsets before it connects to the coordinator. */
  private static final int MAX_STARTUP_REQUESTS = 20;

  /** For two handshakes, metadata, telemetry and a fetch. */
  private static final int JAVA_IDS_BEFORE_A_RECORD = 5;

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
  private volatile boolean sentFirstRequests;
  private volatile OptionalInt groupHash = OptionalInt.empty();

  ClientIdentity() {}

  public void onRequest(int correlationId) {
    if (correlationId >= 0 && correlationId < JAVA_IDS_BEFORE_A_RECORD) {
      sentFirstRequests = true;
    }
  }

  /** Notes a request that only a member of the group sends. */
  public void onMemberRequest(String group) {
    groupHash = OptionalInt.of(group.hashCode());
  }

  boolean isMemberOf(String group) {
    return groupHash.equals(OptionalInt.of(group.hashCode()));
  }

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

  void onFindCoordinator() {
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

  int firstCorrelationId() {
    return firstCorrelationId;
  }

  boolean connectedSince(int leaderEpoch) {
    return nextEpochAtConnect > leaderEpoch;
  }

  /** A Java client can queue one request before its first handshake. */
  boolean startsJavaClient() {
    return library == Library.JAVA && firstCorrelationId >= 0 && firstCorrelationId <= 1;
  }

  /** Whether a Java client has opened this connection before it could read a record. */
  boolean connectedBeforeReading() {
    return sentFirstRequests;
  }

  boolean connectedDuringStartup() {
    return firstCorrelationId <= MAX_STARTUP_REQUESTS;
  }

  /** It connects to its coordinator when it starts, and continues its numbers after a reconnect. */
  boolean isNewLibrdkafka(int lossEpoch) {
    return library == Library.LIBRDKAFKA && connectedSince(lossEpoch) && firstCorrelationId == 1;
  }
}
