package io.minikafka.it.cluster.api;

import io.minikafka.client.Version0IT;
import io.minikafka.it.cli.ProduceConsumeIT;
import io.minikafka.it.client.ClientIT;
import io.minikafka.it.client.LongPollIT;
import io.minikafka.it.client.TopicRecreationIT;
import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.group.GroupClientIT;
import io.minikafka.it.group.OffsetsLogIT;
import org.junit.jupiter.api.Nested;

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
  class RecreatedTopics extends TopicRecreationIT {}

  /** The overrides without {@code @Test} remove the tests that replace a local segment file. */
  @Nested
  class ProduceAndConsume extends ProduceConsumeIT {
    @Override
    protected void offlinePartitionFailsEveryMode() {}

    @Override
    protected void unreadableKeysAreRefusedWithTheOptionThatHelps() {}
  }
}
