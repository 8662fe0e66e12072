package io.minikafka.security.store;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.directory.MetaStore;
import io.minikafka.topic.Topic;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The parts of the broker that security uses.
 *
 * @param worker runs tasks that may block
 * @param hasher one thread that hashes passwords and verifies tokens, so that logins cannot delay
 *     storage work
 * @param topics finds an existing topic by name
 */
public record SecurityDependencies(
    MetaStore meta,
    Executor worker,
    Executor hasher,
    Timers timers,
    EngineObserver observer,
    Function<String, Optional<Topic>> topics,
    Audit audit) {
  /** Without an audit trail. */
  public SecurityDependencies(
      MetaStore meta,
      Executor worker,
      Executor hasher,
      Timers timers,
      EngineObserver observer,
      Function<String, Optional<Topic>> topics) {
    this(meta, worker, hasher, timers, observer, topics, Audit.OFF);
  }
}
