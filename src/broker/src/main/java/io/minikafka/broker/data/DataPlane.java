package io.minikafka.broker.data;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.api.GroupClients;
import io.minikafka.broker.data.slowclient.WriteSchedule;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.security.Security;
import io.minikafka.topic.Topics;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The components that all wire protocols share. Thread-safe.
 *
 * @param worker runs tasks that may block
 * @param reader runs the fetches and offset lookups that may block
 * @param pool memory for records that are not sent straight from a file
 * @param writes the write schedule of a storage that limits its write rate; otherwise empty
 */
public record DataPlane(
    Topics topics,
    Coordinator coordinator,
    ProducerIds producerIds,
    BrokerLimits limits,
    Timers timers,
    Executor worker,
    Executor reader,
    BufferPool pool,
    GroupClients clients,
    Security security,
    EngineObserver observer,
    Supplier<LeaderEpochs> leaderEpochs,
    Optional<WriteSchedule> writes) {
  public LeaderEpochs epochs() {
    return leaderEpochs.get();
  }

  public Locator locator() {
    return new Locator(topics);
  }
}
