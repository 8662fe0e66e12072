package io.minikafka.app;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.app.listener.DataPorts;
import io.minikafka.app.listener.Listeners;
import io.minikafka.app.process.DataDirectory;
import io.minikafka.app.process.DataMarks;
import io.minikafka.app.process.FatalExit;
import io.minikafka.app.process.NewDeployment;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.security.SecuritySetup;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.app.settings.StartupTopic;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditStartup;
import io.minikafka.broker.BrokerFacts.Recovery;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.HttpUse;
import io.minikafka.broker.api.StopSignal;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.Status;
import io.minikafka.directory.FormatGate;
import io.minikafka.disk.Disk;
import io.minikafka.log.LogDirectory;
import io.minikafka.monitoring.EngineGauges;
import io.minikafka.monitoring.NodeState;
import io.minikafka.net.ClusterPorts;
import io.minikafka.net.DataServer;
import io.minikafka.net.Listener;
import io.minikafka.net.http.HttpConnections;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.nio.file.AccessDeniedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The broker without the framework around it: brings its parts up in order, and takes them down in
 * the opposite order.
 *
 * <p><b>Life-cycle.</b> {@link #start} once, {@link #stop} as often as anybody likes, also while
 * starting; a start that fails takes down what it had brought up.
 *
 * <p><b>Threads.</b> Start and stop block; nobody may interrupt them. All else: any, never blocks.
 *
 * <p><b>Bounds.</b> Stopping takes at most the delay, the drain and the flush time-outs of the
 * settings, and {@link #GRACE_MS} for each. With a bucket, the last recovery point has a flush
 * time-out of its own. What is not forced by then is left to the next start.
 */
final class Engine {
  /** For what a time-out sets off to be done. */
  static final long GRACE_MS = 2_000;

  private static final System.Logger LOG = System.getLogger(Engine.class.getName());

  // Constant after construction.
  private final BrokerSettings settings;
  private final Consumer<String> fatal;
  private final Resources resources;
  private final @Nullable BucketRuntime bucket;
  private final StopSignal stopping = new StopSignal();
  private final CountDownLatch startEnded = new CountDownLatch(1);

  // Written only by start, in this order.
  private volatile Optional<LogDirectory> logs = Optional.empty();
  private volatile Optional<Topics> topics = Optional.empty();
  private volatile Optional<Recovery> recovery = Optional.empty();
  private volatile Optional<Coordinator> coordinator = Optional.empty();
  private volatile Optional<Schedules> schedules = Optional.empty();
  private volatile Optional<AuditStartup> audit = Optional.empty();
  private volatile Optional<DataServer> server = Optional.empty();
  private volatile Optional<ControlPlane> controls = Optional.empty();
  private volatile int port;

  /** Moves forward only, by {@link #enter}. */
  private volatile Phase phase = Phase.STARTING;

  /** Why the storage can no longer be trusted; set once. */
  private volatile Optional<String> failure = Optional.empty();

  private volatile @Nullable ClusterPorts clusterPorts;
  private volatile @Nullable Consumer<Supplier<Optional<String>>> lastPointPolicy;
  private volatile boolean lastPointBegun;
  private volatile Optional<String> lastPointFailure = Optional.empty();

  /** Guarded by {@link #resources}. */
  private boolean takenDown;

  private enum Phase {
    STARTING,
    RECOVERING,
    SERVING,
    DRAINING,
    STOPPED
  }

  /**
   * @param fatal told once, on any thread, why the process must end
   */
  Engine(BrokerSettings settings, Assembly.Dependencies dependencies, Consumer<String> fatal) {
    this.settings = settings;
    this.fatal = fatal;
    this.resources = new Resources(settings, dependencies, () -> topics);
    this.bucket = resources.bucket();
  }

  /**
   * Brings back what is in the data directory and then opens the data port.
   *
   * @return whether it serves; not if it was stopped meanwhile
   * @throws StartRefused one line for the operator
   */
  boolean start() {
    return start(() -> Optional.of(Storage.local(resources.dependencies().disk())));
  }

  /**
   * Like {@link #start()}, but in a cluster.
   *
   * @param takeover blocks until this broker leads; empty if it stops first
   */
  boolean start(Supplier<Optional<Disk>> takeover, BooleanSupplier lease, FormatGate formats) {
    // Early, so that a standby has the result by the time it has caught up.
    var _ = checkBucketAccess();
    return start(() -> takeover.get().map(disk -> new Storage(disk, formats, Optional.of(lease))));
  }

  private boolean start(Supplier<Optional<Storage>> storage) {
    boolean serves = false;
    try {
      serves = storage.get().map(this::bringUp).orElse(false);
      return serves;
    } finally {
      if (!serves) {
        takeDown();
      }
      startEnded.countDown();
    }
  }

  /**
   * Returns the ports that it will serve on, which a standby opens earlier. Call before the start.
   */
  ClusterPorts useClusterPorts() {
    ClusterPorts made = resources.makeClusterPorts();
    clusterPorts = made;
    return made;
  }

  /** Lets a cluster decide at the stop whether a last recovery point is written. */
  void offerLastPointTo(Consumer<Supplier<Optional<String>>> cluster) {
    lastPointPolicy = cluster;
  }

  private boolean bringUp(Storage storage) {
    if (clusterPorts == null) {
      lookForFreePort(storage.disk());
      // Before the first write, or the next start would not count as a new deployment.
      SecuritySetup.check(settings, resources.dependencies().kafkaEnv().security());
    }
    if (!restoreIfEmpty()) {
      return false;
    }
    boolean isNew = NewDeployment.isEmpty(storage.disk(), resources.directory());
    if (isNew) {
      NewDeployment.check();
    }
    var assembly = new Assembly(resources, storage);
    LogDirectory openedLogs = assembly.openLogs(this::storageFailed);
    logs = Optional.of(openedLogs);
    var marks = new DataMarks(settings, resources.dependencies().isGiven());
    marks.check(openedLogs.meta(), resources.directory());
    if (isNew) {
      marks.storeSecurity(openedLogs.meta());
    }
    openedLogs.gateFormats(storage.formats());
    StartupFormat.raise(openedLogs);
    var losses = new LossRecovery(openedLogs, bucket);
    losses.beforeLogsOpen();
    Topics madeTopics = assembly.makeTopics(openedLogs, () -> coordinator, () -> schedules);
    topics = Optional.of(madeTopics);
    Optional<AuditStartup> madeAudit = assembly.makeAudit(madeTopics, openedLogs);
    Audit events = madeAudit.isPresent() ? madeAudit.get().trail() : Audit.OFF;
    Security security = assembly.loadSecurity(openedLogs, madeTopics, events);
    if (!enter(Phase.RECOVERING) || !recover(assembly, madeTopics)) {
      return false;
    }
    losses.afterLogsRecovered(
        madeTopics, settings.storage().offsetGap(), storage.lease().isPresent());
    if (bucket != null) {
      bucket.checkPrefix(openedLogs, madeTopics, resources.threads().timers(), this::deposed);
    }
    security.origins().linkEarlierCopies(madeTopics);
    assembly.startRetention(madeTopics, openedLogs);
    Coordinator madeCoordinator = assembly.makeCoordinator(madeTopics, openedLogs);
    coordinator = Optional.of(madeCoordinator);
    TopicAdministration administration = assembly.makeAdministration(madeTopics, security);
    Schedules madeSchedules = assembly.makeSchedules(madeTopics, openedLogs);
    schedules = Optional.of(madeSchedules);
    administration.useSchedules(madeSchedules);
    administration.useCoordinator(madeCoordinator, resources.threads().timers());
    // Before the startup topics, which may enable schema validation.
    var registry = SchemaRegistrySetup.builtIn(resources, openedLogs, madeTopics);
    if (bucket != null && registry.isPresent()) {
      // Producers keep writing an ID even if a lost disk takes its schema.
      registry.get().whenRegistered(bucket::requestPoint);
    }
    if (!readGroups(madeCoordinator, losses)) {
      return false;
    }
    assembly.startAudit(madeAudit, madeTopics, openedLogs);
    audit = madeAudit;
    if (!createTopics(madeTopics, administration)) {
      return false;
    }
    marks.store(openedLogs.meta());
    serve(
        assembly,
        storage,
        new Assembly.Core(
            openedLogs,
            security,
            madeTopics,
            administration,
            madeCoordinator,
            madeSchedules,
            registry));
    madeSchedules.start();
    return enter(Phase.SERVING);
  }

  /** False if a stop has interrupted the restore, which the next start repeats. */
  private boolean restoreIfEmpty() {
    try {
      if (bucket != null && settings.cluster().peers().isEmpty()) {
        bucket.restoreIfEmpty(resources.directory());
      }
      return true;
    } catch (StartRefused e) {
      if (phase == Phase.STARTING) {
        throw e;
      }
      return false;
    }
  }

  private boolean recover(Assembly assembly, Topics made) {
    long began = System.nanoTime();
    try {
      made.start().join();
    } catch (CompletionException e) {
      if (phase != Phase.RECOVERING) {
        LOG.log(Level.INFO, () -> "recovery was stopped: " + e.getCause());
        return false;
      }
      if (e.getCause() instanceof AccessDeniedException cause) {
        throw DataDirectory.refused(resources.directory(), cause);
      }
      throw e.getCause() instanceof IOException cause
          ? new StartRefused(String.valueOf(cause.getMessage()), cause)
          : new IllegalStateException("recovery failed", e);
    }
    recovery = Optional.of(assembly.recovered(made.topics(), System.nanoTime() - began));
    return true;
  }

  /**
   * Before anything is made in the data directory: a start on a taken port, or on an address of
   * another machine, leaves no trace.
   */
  private void lookForFreePort(Disk disk) {
    for (ListenerConfig listener : listeners().configs()) {
      Optional<BindException> error = DataPorts.tryBind(listener);
      if (error.isPresent()) {
        throw new StartRefused(
            DataPorts.error(listener, error.get())
                + DataDirectory.alsoInUse(disk, resources.directory()),
            error.get());
      }
    }
  }

  /** Groups that cannot be read now are read later; everything else is served meanwhile. */
  private boolean readGroups(Coordinator madeCoordinator, LossRecovery losses) {
    if (phase != Phase.RECOVERING) {
      // The stop has not seen it.
      return false;
    }
    try {
      madeCoordinator.start().join();
      losses.afterGroupsLoaded(madeCoordinator);
    } catch (CompletionException e) {
      throw new IllegalStateException("loading groups failed", e);
    }
    return phase == Phase.RECOVERING;
  }

  private static Optional<String> create(StartupTopic topic, TopicAdministration administration) {
    return administration
                .create(Caller.BROKER, topic.name(), topic.partitions(), topic.configs(), false)
                .join()
            instanceof Result.Refused<?>(Refusal why)
        ? Optional.of(why.message())
        : Optional.empty();
  }

  /** Before the port opens, so that no client can auto-create one with other settings. */
  private boolean createTopics(Topics made, TopicAdministration administration) {
    for (StartupTopic topic : StartupTopic.all(settings)) {
      made.topic(topic.name())
          .flatMap(found ->
              topic.mismatch(found.entry().partitions(), made.effectiveSettings(found.entry())))
          .ifPresent(warning -> LOG.log(Level.WARNING, warning));
      Optional<String> why =
          made.topic(topic.name()).isPresent()
              ? Optional.empty()
              : topic.typo().or(() -> create(topic, administration));
      if (why.isPresent() && phase == Phase.RECOVERING) {
        String error =
            "cannot create the topic '%s' of minikafka.topics: %s"
                .formatted(topic.name(), why.get());
        if (settings.cluster().peers().isEmpty()) {
          throw new StartRefused(error);
        }
        // Every standby would exit in turn, and leave the other topics without a leader.
        LOG.log(Level.ERROR, error);
      }
    }
    return phase == Phase.RECOVERING;
  }

  private void serve(Assembly assembly, Storage storage, Assembly.Core core) {
    Optional<BooleanSupplier> mayServe = storage.lease();
    if (bucket != null && settings.bucket().requireOwnership()) {
      bucket
          .handover()
          .watchOwnership(core.logs().meta(), core.topics(), resources.threads().timers());
      mayServe = Optional.of(bucket.handover()::mayServe);
    }
    var pendingControls = new CompletableFuture<ControlPlane>();
    DataServer madeServer = assembly.makeServer(core, () -> port, mayServe, pendingControls);
    if (clusterPorts != null) {
      madeServer.useClusterPorts(clusterPorts);
    }
    try {
      port = madeServer.start().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof Listener.BindFailure failed
          ? new StartRefused(DataPorts.error(listeners().named(failed.listener()), failed), failed)
          : new IllegalStateException("opening the data port failed", e);
    }
    server = Optional.of(madeServer);
    ControlPlane madeControls =
        new ControlAssembly(resources, storage, core, stopping)
            .start(madeServer, port, recovery.orElseThrow());
    pendingControls.complete(madeControls);
    controls = Optional.of(madeControls);
    resources.budget().logLowered();
  }

  /** Stops serving, finishes what is under way, forces everything and marks the end clean. */
  void stop() {
    boolean serving = phase == Phase.SERVING;
    enter(Phase.DRAINING);
    stopping.stop();
    if (serving) {
      // In a cluster, the delay has passed already.
      if (failure.isEmpty() && clusterPorts == null) {
        pause(settings.shutdown().delayMs());
      }
    } else {
      abortBucket();
      coordinator.ifPresent(Coordinator::stop);
      // Recovery gives up between two partitions.
      topics.ifPresent(Topics::close);
    }
    try {
      if (startEnded.await(settings.shutdown().flushTimeoutMs() + GRACE_MS, MILLISECONDS)) {
        takeDown();
      } else {
        LOG.log(
            Level.WARNING,
            "Timed out waiting for recovery to stop; it will run again at the next start");
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private void takeDown() {
    synchronized (resources) {
      if (takenDown) {
        return;
      }
      takenDown = true;
      enter(Phase.DRAINING);
      if (clusterPorts != null) {
        clusterPorts.close();
      }
      CompletableFuture<Void> schedulesStopped =
          schedules.map(Schedules::stop).orElseGet(() -> CompletableFuture.completedFuture(null));
      long drainMs = settings.shutdown().drainTimeoutMs();
      boolean drained =
          server.map(s -> await("the data port", s.stop(drainMs), drainMs + GRACE_MS)).orElse(true);
      drained &=
          coordinator
              .map(c -> await("the group coordinator", c.stop(), drainMs + GRACE_MS))
              .orElse(true);
      if (failure.isEmpty()) {
        await("the schedules", schedulesStopped, drainMs + GRACE_MS);
      }
      if (audit.isPresent() && failure.isEmpty()) {
        await("the audit trail", audit.get().trail().stop(), GRACE_MS);
      }
      stopBucket(drained);
      flush();
      resources.threads().close();
      if (bucket != null) {
        bucket.close();
      }
      enter(Phase.STOPPED);
    }
  }

  /**
   * A single broker may lose its volume with its pod, so it writes a last recovery point. A
   * cluster's leader leaves that to any successor, whose takeover must not wait for the bucket.
   */
  private void stopBucket(boolean drained) {
    BucketRuntime running = bucket;
    if (running != null && controls.isPresent() && failure.isEmpty()) {
      if (settings.cluster().peers().isEmpty()) {
        lastPointFailure = writeLastPoint(running, drained);
      } else if (lastPointPolicy != null && drained) {
        lastPointPolicy.accept(() -> writeLastPoint(running, true).or(running::whyNotOwner));
      }
    }
    abortBucket();
  }

  private Optional<String> writeLastPoint(BucketRuntime running, boolean drained) {
    lastPointBegun = true;
    // A coordinator that never served has not aborted what a crash or restore left incomplete.
    boolean mayResume = drained && coordinator.orElseThrow().hasServed();
    return running
        .handover()
        .writeLastPoint(logs.orElseThrow().meta(), mayResume, settings.shutdown().flushTimeoutMs());
  }

  /** Ends all use of the bucket, so no further recovery point is written. */
  void abortBucket() {
    if (bucket != null) {
      bucket.abort();
    }
  }

  private void flush() {
    long limitMs = settings.shutdown().flushTimeoutMs();
    long deadline = System.nanoTime() + MILLISECONDS.toNanos(limitMs);
    boolean closed = topics.map(t -> await("the partitions", t.close(), limitMs)).orElse(true);
    if (closed) {
      long leftMs = Math.max(0, NANOSECONDS.toMillis(deadline - System.nanoTime()));
      logs.ifPresent(l -> await("the data directory", close(l), leftMs + GRACE_MS));
    }
    // Else whoever did not end may still write: the directory stays locked, and its end unclean.
  }

  /** On a thread of its own, which may then be left behind. */
  private static CompletableFuture<Void> close(LogDirectory opened) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Runnable work =
        () -> {
          try {
            opened.close();
            closed.complete(null);
          } catch (IOException | RuntimeException e) {
            closed.completeExceptionally(e);
          }
        };
    NodeThreads.daemon("minikafka-close", work).start();
    return closed;
  }

  /**
   * @return whether it ended, well or not
   */
  private static boolean await(String what, CompletableFuture<Void> end, long timeoutMs) {
    try {
      end.get(timeoutMs, MILLISECONDS);
      return true;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException expected) {
        LOG.log(
            Level.WARNING, () -> "closing %s failed: %s".formatted(what, expected.getMessage()));
      } else {
        LOG.log(Level.WARNING, "closing " + what + " failed", e.getCause());
      }
      return true;
    } catch (TimeoutException e) {
      LOG.log(Level.WARNING, () -> "closing %s timed out after %d ms".formatted(what, timeoutMs));
      return false;
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  static void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static IllegalStateException interrupted(InterruptedException e) {
    return new IllegalStateException("interrupted during startup or shutdown", e);
  }

  /** As a failure, so that the stop has no delay in which more records are acknowledged. */
  private void deposed(String reason) {
    failure = Optional.of(reason);
    abortBucket();
    FatalExit.because(reason);
  }

  private void storageFailed(String reason) {
    failure = Optional.of(reason);
    abortBucket();
    fatal.accept(reason);
  }

  /**
   * @return false, and nothing happens, if it is as far already
   */
  private synchronized boolean enter(Phase next) {
    if (phase.compareTo(next) >= 0) {
      return false;
    }
    phase = next;
    return true;
  }

  NodeState state() {
    Optional<String> reason = failure;
    if (reason.isPresent()) {
      return new NodeState.Failed(reason.get());
    }
    return switch (phase) {
      case STARTING -> new NodeState.Starting();
      case RECOVERING -> {
        Topics.Progress progress = topics.orElseThrow().progress();
        yield new NodeState.Recovering(progress.opened(), progress.total());
      }
      case SERVING -> new NodeState.Serving(port);
      case DRAINING -> new NodeState.Draining();
      case STOPPED -> new NodeState.Stopped();
    };
  }

  /** How groups are; loading until there is a coordinator. */
  Status groups() {
    return coordinator.map(Coordinator::status).orElseGet(Status.Loading::new);
  }

  int offlinePartitions() {
    return topics.map(made -> (int) EngineGauges.offline(made.topics())).orElse(0);
  }

  HttpUse httpUse() {
    return resources.httpUse();
  }

  HttpConnections httpConnections() {
    return resources.httpConnections();
  }

  /** Present once the data port is open. */
  Optional<ControlPlane> controls() {
    return controls;
  }

  /** The data port, once it is open. */
  int port() {
    return port;
  }

  Listeners listeners() {
    return resources.listeners();
  }

  /** A listener's port, once it is open. */
  int portOf(String listener) {
    return server().port(listener);
  }

  /** The data ports' server, once it is open. */
  DataServer server() {
    return server.orElseThrow();
  }

  /** Whether the next start can rely on what this one left: once it has stopped. */
  boolean hasEndedClean() {
    return logs.map(LogDirectory::hasEndedClean).orElse(true);
  }

  /** Why the shutdown has not stored the last recovery point that it should have. */
  Optional<String> lastPointFailure() {
    return lastPointFailure;
  }

  /** Whether a change that completes now may be missing from the last recovery point. */
  boolean hasBegunLastPoint() {
    return lastPointBegun;
  }

  /** Why the bucket refuses this broker, as far as is known. Never blocks. */
  Optional<String> checkBucketAccess() {
    return bucket == null ? Optional.empty() : bucket.checkAccess();
  }

  void expectFailover() {
    if (bucket != null) {
      bucket.expectFailover();
    }
  }

  /** Present while a broker that requires its bucket's ownership lacks it. */
  Optional<String> whyFenced() {
    return bucket == null || bucket.handover().mayServe()
        ? Optional.empty()
        : Optional.of(
            "this broker does not own %s, and minikafka.bucket.require-ownership is true; see 'minikafka bucket status'"
                .formatted(settings.bucket().url().orElseThrow()));
  }

  /** What was brought back, once it was. */
  Optional<Recovery> recovery() {
    return recovery;
  }
}
