package io.minikafka.broker.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TopicPartition;
import io.minikafka.directory.RecentLosses.Client;
import org.junit.jupiter.api.Test;

class FetchConnectionsTest {
  private static final Client CLIENT = new Client("::1", 1);
  private static final TopicPartition READ = new TopicPartition("read", 0);
  private static final TopicPartition OTHER = new TopicPartition("other", 0);

  private final FetchConnections connections = new FetchConnections();

  @Test
  void anOffsetBeyondTheLimitCountsForEveryPartition() {
    fill(open());
    ConnectionPositions late = open();
    connections.setNextOffset(late, READ, 7);

    assertEquals(0, late.nextOffsets.size());
    assertTrue(late.mayHaveReached(READ, 7));
    assertTrue(late.mayHaveReached(OTHER, 7));
    assertFalse(late.mayHaveReached(READ, 8));
  }

  @Test
  void aClosedConnectionHoldsNoOffsets() {
    ConnectionPositions closed = open();
    fill(closed);
    connections.remove(CLIENT, closed);
    fill(closed);
    ConnectionPositions next = open();
    connections.setNextOffset(next, READ, 7);

    assertTrue(next.mayHaveReached(READ, 7));
    assertFalse(next.mayHaveReached(OTHER, 7));
  }

  private ConnectionPositions open() {
    var connection = new ConnectionPositions();
    connections.add(CLIENT, connection);
    return connection;
  }

  private void fill(ConnectionPositions connection) {
    for (int i = 0; i < FetchConnections.MAX_OFFSETS; i++) {
      connections.setNextOffset(connection, new TopicPartition("wide", i), 1);
    }
  }
}
