package io.minikafka.net;

import io.minikafka.broker.data.DataPlane;
import io.minikafka.partition.FakeStores;
import io.minikafka.security.TestSecurity;
import javax.net.ssl.SSLEngine;

/** A data port that requires TLS and a login. */
abstract class SecurePortHarness extends DataPortHarness {
  @Override
  boolean usesTls() {
    return true;
  }

  /** A client certificate would count as a login. */
  @Override
  SSLEngine newEngine() {
    SSLEngine engine = super.newEngine();
    engine.setWantClientAuth(false);
    return engine;
  }

  @Override
  DataPlane dataPlane() {
    DataPlane data = broker.data;
    return new DataPlane(
        data.topics(),
        data.coordinator(),
        data.producerIds(),
        data.limits(),
        data.timers(),
        data.worker(),
        data.reader(),
        data.pool(),
        data.clients(),
        TestSecurity.of(true, new FakeStores().meta(), timers),
        data.observer(),
        data.leaderEpochs(),
        data.writes());
  }
}
