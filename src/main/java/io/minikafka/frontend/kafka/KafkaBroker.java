package io.minikafka.frontend.kafka;

import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.topic.Topic;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;

/**
 * What the handlers of Kafka requests work with. Any thread.
 *
 * @param advertised the node to advertise, given a connection's local and remote address
 */
public record KafkaBroker(
    DataPlane data,
    ControlPlane controls,
    BrokerIdentity identity,
    BiFunction<InetSocketAddress, InetSocketAddress, BrokerIdentity.Node> advertised,
    InstantSource clock,
    KafkaOptions options) {

  /** The topics that Kafka clients see. Internal ones are hidden: their format is not Kafka's. */
  public List<Topic> topics() {
    return data.topics().topics().stream().filter(topic -> !topic.isInternal()).toList();
  }

  public Optional<Topic> topic(String name) {
    return data.topics().topic(name).filter(topic -> !topic.isInternal());
  }

  public Optional<Topic> topic(Uuid id) {
    return data.topics()
        .topic(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()))
        .filter(topic -> !topic.isInternal());
  }

  public static Uuid uuid(UUID id) {
    return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }
}
