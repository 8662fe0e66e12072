package io.minikafka.security;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.directory.MetaStore;
import io.minikafka.partition.FakeStores;
import io.minikafka.security.login.User;
import io.minikafka.security.store.SecurityDependencies;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Security for test brokers. Changes and hashing run on the calling thread. */
public final class TestSecurity {
  private TestSecurity() {}

  public static Security of(boolean enabled, MetaStore meta, Timers timers) {
    return new Security(
        new Security.Options(
            enabled,
            Set.of(User.ADMIN),
            false,
            10_000,
            0,
            AclMode.STRICT,
            UnaryOperator.identity(),
            false),
        new SecurityDependencies(
            meta,
            Runnable::run,
            Runnable::run,
            timers,
            new EngineObserver() {},
            _ -> Optional.empty()));
  }

  public static Security disabled(Timers timers) {
    return of(false, new FakeStores().meta(), timers);
  }
}
