package io.minikafka.frontend.kafka.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class IncrementalFetchTest {
  @TempDir Path directory;

  @Test
  void sessionsFollowKip227WithTopicNamesAndIds() throws Exception {
    try (var broker = EmbeddedBroker.start(directory);
        var wire = new KafkaWire(broker.port())) {
      for (int version : List.of(7, 18)) {
        DataRequests topic = DataRequests.create(broker, "t" + version, 3);
        FetchResponseData response = wire.call(topic.fetch(0, 0, 0).setSessionEpoch(0), version);
        assertEquals(3, response.responses().getFirst().partitions().size());
        int id = response.sessionId();
        assertNotEquals(0, id);
        var next = new FetchRequestData().setSessionId(id);

        wire.call(topic.produce(-1, DataRequests.batch("none", "a")), 12);
        response = wire.call(next.setSessionEpoch(1), version);
        assertEquals(1, response.responses().getFirst().partitions().size());
        assertEquals(List.of("0=a"), DataRequests.records(response, 0));

        response = wire.call(next, version);
        assertEquals(Errors.INVALID_FETCH_SESSION_EPOCH.code(), response.errorCode());
        response = wire.call(next.setSessionEpoch(2), version == 7 ? 18 : 7);
        assertEquals(Errors.FETCH_SESSION_TOPIC_ID_ERROR.code(), response.errorCode());

        next.forgottenTopicsData()
            .add(
                new FetchRequestData.ForgottenTopic()
                    .setTopic(topic.name())
                    .setTopicId(topic.id())
                    .setPartitions(List.of(0)));
        assertEquals(new FetchResponseData().setSessionId(id), wire.call(next, version));

        assertEquals(new FetchResponseData(), wire.call(next.setSessionEpoch(-1), version));
        response = wire.call(next.setSessionEpoch(3), version);
        assertEquals(Errors.FETCH_SESSION_ID_NOT_FOUND.code(), response.errorCode());
      }
    }
  }
}
