package io.minikafka.it;

import io.minikafka.client.Version0IT;
import io.minikafka.it.cluster.OnCluster;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The process tests of the native protocol, against a cluster. */
@OnCluster
class ClusterNativeIT {
  @Nested
  class Client extends ClientIT {}

  @Nested
  class Groups extends GroupClientIT {}

  @Nested
  class LongPolls extends LongPollIT {}

  @Nested
  class Version0 extends Version0IT {}

  @Nested
  class Offsets extends OffsetsLogIT {}

  @Nested
  class RecreatedTopics extends TopicRebirthIT {}

  @Nested
  class ProduceAndConsume extends ProduceConsumeIT {
    @Override
    @Test
    @Disabled("it replaces a local segment file")
    void offlinePartitionFailsEveryMode() {}
  }
}
