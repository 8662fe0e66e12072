package io.minikafka.frontend.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.app.EmbeddedBroker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaProtocolTest {
  @TempDir static Path directory;
  private static EmbeddedBroker broker;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(directory);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  /** Setting a field that a version lacks throws only when the response is written. */
  @Test
  void everyAdvertisedVersionGetsAResponseThatKafkaCanRead() throws IOException {
    var topic =
        new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("t")));
    try (var _ = new UnexpectedErrors();
        var wire = new KafkaWire(broker.port())) {
      ApiVersionsResponseData advertised = wire.call(new ApiVersionsRequestData(), 0);
      for (ApiVersion range : advertised.apiKeys()) {
        ApiKeys api = ApiKeys.forId(range.apiKey());
        for (short version = (short) Math.max(range.minVersion(), api.oldestVersion());
            version <= range.maxVersion();
            version++) {
          for (int number : new int[] {-1, 0, 1, 2, 4}) {
            Uuid id = wire.<MetadataResponseData>call(topic, 13).topics().find("t").topicId();
            for (var samples :
                List.of(
                    new SampleRequests("t", id, number),
                    new SampleRequests("", Uuid.ZERO_UUID, number))) {
              ApiMessage request = samples.of(api, version);
              if (request instanceof ApiVersionsRequestData handshake) {
                // Naming another broker would close the connection.
                handshake.setClusterId(null).setNodeId(-1);
              }
              assertEquals(api.id, wire.<ApiMessage>call(request, version).apiKey());
            }
          }
        }
      }
    }
  }

  @Test
  void aFutureApiVersionsRequestGetsTheSupportedRangeInVersion0() throws IOException {
    try (var wire = new KafkaWire(broker.port())) {
      for (byte next : HexFormat.of().parseHex("0000000a0012006300000007ffff")) {
        wire.write(new byte[] {next});
      }
      ByteBuffer frame = wire.readFrame();
      assertEquals(7, frame.getInt());
      var response = new ApiVersionsResponseData(new ByteBufferAccessor(frame), (short) 0);
      assertEquals(Errors.UNSUPPORTED_VERSION.code(), response.errorCode());
      assertEquals(5, response.apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion());
      ApiVersionsResponseData retried = wire.call(new ApiVersionsRequestData(), 0);
      assertEquals(0, retried.apiKeys().find(ApiKeys.PRODUCE.id).minVersion());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "unknown-api, 0000000a 00f0 0000 00000001 ffff",
    "removed-version, 0000000a 0000 0002 00000001 ffff",
    "truncated-header, 0000000a 0003 0001 00000001 7fff",
    "huge-array, 0000000e 0003 0001 00000001 ffff 7fffffff",
    "huge-tag, 00000011 0003 0009 00000001 ffff 01 00 ffffffff07"
  })
  void aBadRequestClosesItsConnectionAfterTheEarlierResponses(String name, String hex)
      throws IOException {
    var topic = DataRequests.create(broker, name, 1);
    var produce = topic.produce(-1, DataRequests.batch("none", "a"));
    byte[] bad = HexFormat.of().parseHex(hex.replace(" ", ""));
    byte[] after = KafkaWire.frame(produce, 13, 9);
    try (var other = new KafkaWire(broker.port());
        var wire = new KafkaWire(broker.port())) {
      wire.send(produce, 13);
      wire.write(ByteBuffer.allocate(bad.length + after.length).put(bad).put(after).array());
      assertEquals(Errors.NONE, DataRequests.error(wire.receive()));
      assertTrue(wire.isClosedByBroker());
      assertEquals(1, DataRequests.produced(other.call(produce, 13), 0).baseOffset());
    }
  }

  private static ByteBuffer manyTopics() {
    return ByteBuffer.allocate(200_004).putInt(0, 100_000);
  }

  @Test
  void decodingStopsWhenItsHeapIsRefused() {
    AtomicLong free = new AtomicLong(1 << 20);
    var in =
        new BoundedReader(manyTopics(), bytes -> free.addAndGet(-bytes) >= 0, new HandTimers());
    assertThrows(BoundedReader.LimitException.class, () -> new MetadataRequestData(in, (short) 1));
    assertTrue(in.remaining() > 150_000);
  }

  @Test
  void decodingSurvivesAProcessPause() {
    HandTimers timers = new HandTimers();
    AtomicLong steps = new AtomicLong();
    var in =
        new BoundedReader(
            manyTopics(),
            _ -> {
              timers.advanceMs(steps.incrementAndGet() == 1_000 ? 5_000 : 0);
              return true;
            },
            timers);
    assertEquals(100_000, new MetadataRequestData(in, (short) 1).topics().size());
    assertTrue(steps.get() > 1_000);
  }

  @Test
  void decodingStopsWhenItTakesTooLong() {
    HandTimers timers = new HandTimers();
    var in =
        new BoundedReader(
            manyTopics(),
            _ -> {
              timers.advanceMs(1);
              return true;
            },
            timers);
    assertThrows(BoundedReader.LimitException.class, () -> new MetadataRequestData(in, (short) 1));
  }

  @ParameterizedTest
  @CsvSource({"minikafka, 2", "other, 1"})
  void aClientThatExpectsAnotherBrokerIsDisconnected(String cluster, int node) throws IOException {
    var request =
        new ApiVersionsRequestData()
            .setClientSoftwareName("test")
            .setClientSoftwareVersion("1")
            .setClusterId(cluster)
            .setNodeId(node);
    try (var wire = new KafkaWire(broker.port())) {
      ApiVersionsResponseData response = wire.call(request, 5);
      assertEquals(Errors.REBOOTSTRAP_REQUIRED.code(), response.errorCode());
      assertThrows(IOException.class, () -> wire.call(request, 5));
    }
  }

  @Test
  void aSettingTurnsTheProtocolOff(@TempDir Path other) throws IOException {
    try (var off = EmbeddedBroker.start(other, "kafka.enabled", "false");
        var wire = new KafkaWire(off.port())) {
      wire.send(new ApiVersionsRequestData(), 0);
      assertTrue(wire.isClosedByBroker());
    }
  }
}
