package io.minikafka.broker;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.frontend.nativeprotocol.NativeProtocol;
import io.minikafka.frontend.nativeprotocol.RequestDispatcher;
import io.minikafka.net.WireProtocol;
import io.minikafka.partition.FlushPolicy;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A {@link TestDataPlane} with the native protocol's front end. */
public final class TestBroker extends TestDataPlane {
  public static final int NODE = 7;
  public static final String CLUSTER = "cluster";

  public final RequestDispatcher dispatcher;

  private volatile int port;

  public TestBroker(
      Path directory,
      FlushPolicy policy,
      BrokerLimits limits,
      Timers timers,
      Executor worker,
      BufferPool pool,
      EngineObserver observer)
      throws Exception {
    super(directory, policy, limits, timers, worker, pool, observer);
    var records =
        new RecordAccess(
            data.topics(),
            new RecordAccess.Dependencies(
                worker,
                timers,
                InstantSource.system(),
                () -> 0,
                Optional.empty(),
                data.security().audit()));
    dispatcher =
        new RequestDispatcher(
            data,
            administration,
            CompletableFuture.completedFuture(records),
            new BrokerIdentity(
                CLUSTER, "test", () -> new BrokerIdentity.Node(NODE, "localhost", port)));
  }

  public List<WireProtocol> protocols() {
    return List.of(new NativeProtocol(dispatcher, data.limits().maxFrameBytes()));
  }

  public void boundTo(int actualPort) {
    port = actualPort;
  }
}
