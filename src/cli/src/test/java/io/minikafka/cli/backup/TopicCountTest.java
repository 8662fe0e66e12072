package io.minikafka.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicCountTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 3, 100, 2 << 20})
  void anUnreadableCatalogLeavesTheTotal(int catalogBytes) {
    var count = new TopicCount();
    var data = ByteBuffer.allocate(catalogBytes);

    count.onFile("meta/topics");
    count.onData(data);

    assertEquals("2 topics", count.describe(2));
    assertEquals(catalogBytes, data.remaining());
  }
}
