package io.minikafka.app;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.BuildCommit;
import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.app.cluster.ClusterCandidate;
import io.minikafka.app.cluster.ClusterMember;
import io.minikafka.app.cluster.ClusterSetup;
import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.listener.HttpAddress;
import io.minikafka.app.process.AotCache;
import io.minikafka.app.process.Descriptors;
import io.minikafka.app.process.FatalExit;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.security.SecuritySetup;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ChangedSettings;
import io.minikafka.app.settings.TextSettings;
import io.minikafka.app.settings.reader.DefaultHost;
import io.minikafka.app.settings.reader.SettingBounds;
import io.minikafka.app.settings.reader.SettingsFile;
import io.minikafka.app.settings.reader.SettingsReader;
import io.minikafka.app.settings.reader.UnreadVariables;
import io.minikafka.app.tls.TlsSetup;
import io.minikafka.broker.ClusterAdministration;
import io.minikafka.broker.HttpUse;
import io.minikafka.coordinator.Status;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.grpc.call.ResponseMemory;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.log.file.LogFiles;
import io.minikafka.monitoring.EngineGauges;
import io.minikafka.monitoring.NodeState;
import io.minikafka.monitoring.NodeStatus;
import io.minikafka.net.DataServer;
import io.minikafka.net.http.HttpLimits;
import io.minikafka.net.loopback.BothLoopbacks;
import io.minikafka.net.relay.Routing;
import io.minikafka.text.Printable;
import io.minikafka.text.output.ProcessOutput;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.HttpServer;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import io.smallrye.config.SmallRyeConfig;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * The broker as the container sees it: starts and stops the {@link Engine}, and answers for it.
 *
 * <p><b>Life-cycle.</b> HTTP opens when the container has started this, which sets its bounds
 * first, and closes after it has stopped: recovery runs on a thread of its own, so health and
 * metrics answer during it and while draining.
 *
 * <p><b>Errors.</b> What keeps the broker from starting, or from going on, ends the process with
 * one line; see {@link FatalExit}.
 */
@ApplicationScoped
public class BrokerNode implements NodeStatus, BrokerAccess {
  private static final System.Logger LOG = System.getLogger(BrokerNode.class.getName());

  private final BrokerSettings settings;
  private final MeterRegistry registry;
  private final Vertx vertx;
  private final HttpServer http;
  private final TlsSetup tls;
  private final String version;

  /** Never completes if the HTTP port cannot be opened; the process then ends with that error. */
  private final CompletableFuture<Void> httpOpened = new CompletableFuture<>();

  /** Present from the start on. */
  private volatile Optional<Engine> engine = Optional.empty();

  /** Present from the start on, in cluster mode. */
  private volatile Optional<ClusterMember> cluster = Optional.empty();

  /** Set for the shutdown delay of a cluster's broker, which only its probes see. */
  private volatile boolean leaving;

  BrokerNode(
      BrokerSettings settings,
      MeterRegistry registry,
      Vertx vertx,
      HttpServer http,
      TlsSetup tls,
      @ConfigProperty(name = "quarkus.application.version") String version) {
    this.settings = settings;
    this.registry = registry;
    this.vertx = vertx;
    this.http = http;
    this.tls = tls;
    this.version = BuildCommit.appendTo(version);
  }

  @Produces
  @Singleton
  static ResponseMemory responseMemory() {
    return new ResponseMemory(MemoryBudget.ofThisProcess().adminPartBytes());
  }

  void start(@Observes StartupEvent event) {
    SmallRyeConfig config = ConfigProvider.getConfig().unwrap(SmallRyeConfig.class);
    List<String> violations = SettingBounds.violations(config);
    if (!violations.isEmpty()) {
      throw new StartRefused(String.join("; ", violations));
    }
    Descriptors.error(settings)
        .or(() -> ClusterSetup.scalingError(settings))
        .or(() -> ClusterSetup.memoryError(settings, Runtime.getRuntime().maxMemory()))
        .ifPresent(error -> {
          throw new StartRefused(error);
        });
    KafkaEnv kafkaEnv = KafkaEnv.installed();
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.keySet().removeIf(name -> kafkaEnv.active() && name.startsWith("KAFKA_"));
    UnreadVariables.warnings(environment).forEach(line -> LOG.log(Level.WARNING, line));
    AotCache.warning().ifPresent(line -> LOG.log(Level.WARNING, line));
    kafkaEnv.warnings().forEach(line -> LOG.log(Level.WARNING, line));
    SettingsFile.warnings().forEach(line -> LOG.log(Level.WARNING, line));
    TextSettings.warnings(config).forEach(line -> LOG.log(Level.WARNING, line));
    NearbyData.of(settings.dataDir(), config)
        .warning()
        .ifPresent(line -> LOG.log(Level.WARNING, line));
    EngineGauges.registerDroppedLines(registry, ProcessOutput::droppedLines);
    var changed = ChangedSettings.of(config);
    if (settings.cluster().peers().isPresent()) {
      var candidate = ClusterCandidate.of(settings, version, changed, kafkaEnv);
      var member = new ClusterMember(candidate, this::servingState, registry);
      cluster = Optional.of(member);
      member.monitor().register(registry);
      member.watchBucket(
          () -> engine.flatMap(Engine::checkBucketAccess),
          () -> engine.ifPresent(Engine::expectFailover));
    }
    Optional<String> bucket = settings.bucket().url();
    var dependencies =
        new Assembly.Dependencies(
            version,
            vertx,
            new LocalDisk(),
            registry,
            changed,
            SettingsReader::isGiven,
            tls.start(registry, kafkaEnv.security()),
            kafkaEnv,
            bucket.isPresent()
                ? Optional.of(BucketRuntime.connect(bucket.get()))
                : Optional.empty(),
            cluster.isPresent() ? cluster.get().clock() : InstantSource.system(),
            UnaryOperator.identity());
    Engine made = new Engine(settings, dependencies, this::storageFailed);
    ClusterSetup.unusedWarning(settings, changed).ifPresent(line -> LOG.log(Level.WARNING, line));
    if (cluster.isPresent()) {
      cluster.get().relayFrom(made.useClusterPorts(), tls::certificate);
      made.offerLastPointTo(cluster.get()::offerLastPoint);
      if (dependencies.bucket().isPresent()) {
        cluster.get().countRequestsIn(dependencies.bucket().get().requests());
      }
    }
    engine = Optional.of(made);
    if (kafkaEnv.active()) {
      // Kafka binds only the first address of a name.
      BothLoopbacks.disable();
    }
    HttpLimits.set(made.httpConnections());
    NodeThreads.daemon("minikafka-node", () -> run(made)).start();
  }

  void httpOpened(@ObservesAsync HttpServerStart event) {
    httpOpened.complete(null);
  }

  void httpsOpened(@ObservesAsync HttpsServerStart event) {
    httpOpened.complete(null);
  }

  private void run(Engine made) {
    try {
      if (cluster.isPresent() ? startInCluster(made, cluster.get()) : made.start()) {
        // A short recovery can end before Quarkus has opened the port that the ready line names.
        awaitHttpPort();
        announce(made);
        // Afterwards: scripts expect the ready line first.
        MemoryBudget.logTransferLimits(settings);
        if (made.listeners().configs().size() > 1 || KafkaEnv.installed().active()) {
          LOG.log(Level.INFO, made.listeners().describe(made::portOf));
        }
        SecuritySetup.warning(settings, made.listeners(), HttpAddress.configuredHost())
            .ifPresentOrElse(line -> LOG.log(Level.WARNING, line), this::logDefaultHost);
        SecuritySetup.superUserWarnings(
                settings, KafkaEnv.installed().security(), made.controls().orElseThrow().security())
            .forEach(line -> LOG.log(Level.WARNING, line));
      }
    } catch (StartRefused e) {
      LOG.log(Level.DEBUG, "Startup refused", e);
      FatalExit.because(String.valueOf(e.getMessage()));
    } catch (RuntimeException | Error e) {
      LOG.log(Level.ERROR, "Startup failed", e);
      FatalExit.because("startup failed: " + e);
    }
  }

  private void logDefaultHost() {
    if (DefaultHost.isLocalhostByDefault(ConfigProvider.getConfig().unwrap(SmallRyeConfig.class))) {
      LOG.log(
          Level.INFO,
          "Only this machine can connect. To let others in, " + DefaultHost.HOW_TO_OPEN);
    }
  }

  private boolean startInCluster(Engine made, ClusterMember member) {
    boolean serves =
        made.start(
            () -> {
              awaitHttpPort();
              return member.awaitTakeover(httpPort(), this::announceStandby);
            },
            member::holdsLease,
            member::checkRaise);
    if (serves) {
      member.routing().publish();
    }
    return serves;
  }

  private void awaitHttpPort() {
    if (LaunchMode.current().isDev()) {
      // After a reload the port is still open, and Quarkus reports neither that nor its number.
      httpOpened.complete(null);
    }
    if (isHttpEnabled()) {
      httpOpened.join();
    }
  }

  private static boolean isHttpEnabled() {
    return ConfigProvider.getConfig().getValue("quarkus.http.host-enabled", Boolean.class);
  }

  private int httpPort() {
    if (LaunchMode.current().isDev()) {
      return ConfigProvider.getConfig().getValue("quarkus.http.port", Integer.class);
    }
    return settings.tls().certFile().isPresent() ? http.getSecurePort() : http.getPort();
  }

  private void announceStandby(String leader) {
    print(
        "minikafka %s stands by: HTTP port %d, cluster %s, leader %s"
            .formatted(version, httpPort(), settings.clusterId(), Printable.of(leader)));
  }

  // The line is what a person, or the script that started the broker, waits for.
  private void announce(Engine made) {
    print(
        new StartLine(
            version,
            made.port(),
            httpPort(),
            settings.dataDir().toAbsolutePath().normalize(),
            EngineSettings.flushPolicy(settings).text(),
            made.recovery().orElseThrow(),
            made.groups()));
    if (settings.console().enabled() && isHttpEnabled()) {
      String host = HttpAddress.configuredHost();
      boolean secure = settings.tls().certFile().isPresent();
      print("Console: " + new HttpAddress(host, httpPort()).consoleUrl(secure));
    }
    if (KafkaEnv.installed().active()) {
      // Testcontainers, Quarkus Dev Services and scripts each wait for one of Kafka's messages.
      print(
          "Ready, or in Kafka's words: Transitioning from RECOVERY to RUNNING;"
              + " Kafka broker started; Kafka Server started;"
              + " [KafkaServer id=%d] started".formatted(settings.nodeId()));
    }
  }

  @SuppressWarnings("SystemOut") // Scripts wait for these lines, so text mode prints them bare.
  private static void print(Object line) {
    if (ConfigProvider.getConfig().getValue("quarkus.log.console.json.enabled", Boolean.class)) {
      LOG.log(Level.INFO, line);
    } else {
      System.out.println(line);
    }
  }

  private void storageFailed(String reason) {
    if (cluster.isPresent()) {
      cluster.get().fail(reason);
      return;
    }
    LOG.log(Level.ERROR, "Storage failed: {0}", reason);
    if (Files.notExists(LogFiles.lock(settings.dataDir()))) {
      FatalExit.because(
          "the data directory %s %s: %s. If its data is gone, see docs/recover/lost-disk.md"
              .formatted(
                  settings.dataDir().toAbsolutePath().normalize(),
                  Files.exists(settings.dataDir()) ? "has lost its lock file" : "no longer exists",
                  reason));
      return;
    }
    FatalExit.because(
        ("storage in %s failed: %s. Acknowledged records are safe; recovery will check the "
                + "rest. Check the disk, then restart")
            .formatted(settings.dataDir().toAbsolutePath().normalize(), reason));
  }

  /** While HTTP still answers. */
  void drain(@Observes ShutdownDelayInitiatedEvent event) {
    if (cluster.isPresent() && FatalExit.reason().isEmpty()) {
      // Standbys have clients too, and they forward calls to a leader that is no longer ready.
      leaving = true;
      Engine.pause(settings.shutdown().delayMs());
    }
    stopEngine();
  }

  private void stopEngine() {
    cluster.ifPresent(ClusterMember::stopWaiting);
    engine.ifPresent(Engine::stop);
    cluster.ifPresent(ClusterMember::handOver);
  }

  void stop(@Observes ShutdownEvent event) {
    stopEngine();
    Optional<String> unstored = engine.flatMap(Engine::lastPointFailure);
    if (unstored.isPresent() && FatalExit.reason().isEmpty()) {
      LOG.log(
          Level.ERROR,
          "minikafka {0} stopped without a last recovery point, so its latest writes are only in {1}: {2}",
          version,
          settings.dataDir().toAbsolutePath().normalize(),
          unstored.get());
      // After a signal, only a halt changes the exit code.
      FatalExit.now();
    }
    if (httpOpened.isDone() && FatalExit.reason().isEmpty()) {
      engine.ifPresent(stopped ->
          print(
              new StopLine(
                  version,
                  settings.dataDir().toAbsolutePath().normalize(),
                  stopped.hasEndedClean())));
      ProcessOutput.drain();
    }
  }

  @Override
  public boolean requiresAuthentication() {
    return settings.security().enabled();
  }

  @Override
  public boolean holdsLease() {
    return cluster.map(ClusterMember::holdsLease).orElse(true)
        && engine.filter(Engine::hasBegunLastPoint).isEmpty();
  }

  @Override
  public Optional<String> whyFenced() {
    return engine.flatMap(Engine::whyFenced);
  }

  @Override
  public Optional<ClusterAdministration> cluster() {
    return cluster.isPresent() ? Optional.of(cluster.get().monitor()) : Optional.empty();
  }

  @Override
  public Optional<DataServer> dataServer() {
    return engine.filter(running -> running.controls().isPresent()).map(Engine::server);
  }

  @Override
  public Optional<HttpUse> http() {
    return engine.map(Engine::httpUse);
  }

  @Override
  public Optional<Routing> routing() {
    return cluster.isPresent() ? Optional.of(cluster.get().routing()) : Optional.empty();
  }

  @Override
  public NodeState nodeState() {
    NodeState state = servingState();
    return leaving && (state instanceof NodeState.Serving || state instanceof NodeState.Standby)
        ? new NodeState.Draining()
        : state;
  }

  private NodeState servingState() {
    NodeState state = engine.map(Engine::state).orElseGet(NodeState.Starting::new);
    return cluster.isPresent() ? cluster.get().state(state) : state;
  }

  @Override
  public int offlinePartitions() {
    return engine.map(Engine::offlinePartitions).orElse(0);
  }

  @Override
  public Status groups() {
    return engine.map(Engine::groups).orElseGet(Status.Loading::new);
  }

  @Override
  public State state() {
    return switch (servingState()) {
      case NodeState.Starting s -> new State.Unavailable(Why.STARTING, "the broker is starting");
      case NodeState.Recovering(int opened, int total) ->
          new State.Unavailable(
              Why.STARTING,
              "the broker is recovering: %d of %d partitions are open".formatted(opened, total));
      case NodeState.Serving s -> new State.Serving(engine.flatMap(Engine::controls).orElseThrow());
      case NodeState.Standby(boolean ready, String activity, Optional<String> leader) ->
          new State.Unavailable(
              Why.NOT_LEADER,
              "this broker is not the leader: "
                  + leader
                      .map(address -> (ready ? "" : activity + "; ") + "call " + address)
                      .orElse(activity),
              leader);
      case NodeState.Draining d ->
          new State.Unavailable(Why.SHUTTING_DOWN, "the broker is stopping");
      case NodeState.Stopped s ->
          new State.Unavailable(Why.SHUTTING_DOWN, "the broker has stopped");
      case NodeState.Failed(String reason) ->
          new State.Unavailable(Why.STORAGE_FAILED, "the broker's storage failed: " + reason);
    };
  }
}
