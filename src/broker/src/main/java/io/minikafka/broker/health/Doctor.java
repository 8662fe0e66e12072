package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.broker.BrokerDescription;
import io.minikafka.broker.ClusterAdministration;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.HealthSources;
import io.minikafka.broker.SingleNodeAdministration;
import io.minikafka.broker.schedule.ScheduleStatus;
import io.minikafka.broker.topics.JobWarnings;
import io.minikafka.caller.Caller;
import io.minikafka.group.NeededOffsets.Need;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Runs every check that applies to the setup and that the caller may see. One use per object. */
public final class Doctor {
  /** Longer than the probes of the bucket and the cluster, whose own errors say more. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(15);

  /** The console must still show its page. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ControlPlane controls;
  private final HealthSources sources;
  private final Access access;
  private final Predicate<Check> wanted;
  private final CheckRun run = new CheckRun();

  /** Starts to read what a check needs. */
  private interface Source<T> {
    CompletableFuture<Result<T>> read();
  }

  private interface Rule<T> {
    List<Finding> apply(T state) throws IOException;
  }

  public Doctor(ControlPlane controls, Access access, Predicate<Check> wanted) {
    this.wanted = wanted;
    this.controls = controls;
    this.sources = controls.health().get();
    this.access = access;
  }

  /**
   * @param cluster present in cluster mode
   * @param fenced why the broker takes no writes, as in its readiness
   * @param probe whether to send requests to the bucket
   */
  public CompletableFuture<HealthReport> check(
      Optional<ClusterAdministration> cluster, Optional<String> fenced, boolean probe) {
    checkBroker(fenced);
    checkStorage(cluster, probe);
    Source<HealthSources> own = () -> completedFuture(Result.done(sources));
    add(Check.PARTITIONS, own, _ -> StorageChecks.offline(sources.topics(), access));
    add(Check.CORRUPTION, own, _ -> StorageChecks.corruption(sources, access));

    var clients = new ClientChecks(controls, access);
    Source<List<Finding>> groups = once(() -> clients.groups(sources.now().toEpochMilli()));
    add(Check.LAG, groups, found -> ClientChecks.summarize(Check.LAG, found));
    add(Check.QUEUES, groups, found -> ClientChecks.summarize(Check.QUEUES, found));
    add(Check.TRANSACTIONS, clients::transactions);
    add(Check.CLIENTS, ifAllowed(DESCRIBE, clients::connections));
    add(Check.DEAD_LETTERS, ifAllowed(DESCRIBE, own), _ -> clients.deadLetters());
    checkFinishedJobs();
    checkSchedules(own);
    add(Check.BACKUP, ifAllowed(DESCRIBE, own), _ -> StorageChecks.backup(controls, sources));

    var security =
        ifAllowed(
            DESCRIBE_CONFIGS,
            () -> completedFuture(Result.done(new SecurityChecks(controls.security(), sources))));
    add(Check.AUTHENTICATION, security, SecurityChecks::authentication);
    add(Check.TLS, security, SecurityChecks::tls);
    if (controls.security().enabled()) {
      add(Check.ACLS, ifAllowed(DESCRIBE, security), SecurityChecks::acls);
    }
    Audit audit = controls.security().audit();
    if (audit.isEnabled()) {
      add(Check.AUDIT, security, SecurityChecks::audit);
    }
    return run.report(sources.timers(), probe ? PROBE_TIMEOUT : TIMEOUT);
  }

  /** For the check that only the caller can run. Empty if it may not see them, or on a stall. */
  public CompletableFuture<List<HealthSources.Listener>> listeners(
      Caller caller, InetAddress local) {
    if (!access.allowsCluster(DESCRIBE_CONFIGS)) {
      return completedFuture(List.of());
    }
    var found =
        CompletableFuture.supplyAsync(() -> sources.listeners(caller, local), sources.reader());
    Timers.Timer timer =
        sources.timers().after(PROBE_TIMEOUT.toNanos(), () -> found.complete(List.of()));
    return found.whenComplete((_, _) -> timer.cancel());
  }

  private void checkBroker(Optional<String> fenced) {
    var broker = ifAllowed(DESCRIBE, controls.broker()::describe);
    // The description gives up on the coordinator after a second, which a busy one can need.
    Source<BrokerDescription> afterCoordinator =
        () -> controls.transactions().list(access, true, 1, "").thenCompose(_ -> broker.read());
    add(
        Check.BROKER,
        ifAllowed(DESCRIBE, afterCoordinator),
        found -> BrokerChecks.serving(found, fenced));
    add(
        Check.RETENTION_HOLD,
        broker,
        found -> BrokerChecks.retentionHold(found.retentionHold(), access));
    add(Check.CERTIFICATES, broker, found -> BrokerChecks.certificates(found, sources, access));
    add(
        Check.LIMITS,
        ifAllowed(DESCRIBE, () -> sources.highLimits().thenApply(Result::done)),
        high -> LimitChecks.check(high, sources.readings(), access));
  }

  private void checkFinishedJobs() {
    List<Topic> queues =
        sources.topics().stream().filter(topic -> !topic.finishedMs().isEmpty()).toList();
    if (queues.isEmpty()) {
      return;
    }
    Map<PartitionId, Long> finishedMs = new HashMap<>();
    queues.forEach(topic -> finishedMs.putAll(topic.finishedMs()));
    Result<List<Need>> unknown =
        Result.refused(
            BrokerError.COORDINATOR_UNAVAILABLE, "the group coordinator does not respond");
    add(
        Check.FINISHED_JOBS,
        () ->
            jobs()
                .neededOffsets(finishedMs)
                .thenApply(found -> found.map(Result::done).orElse(unknown)),
        needs -> new FinishedJobChecks(access, sources.now().toEpochMilli()).check(queues, needs));
  }

  private void checkSchedules(Source<HealthSources> own) {
    Map<String, Topic> topics = new TreeMap<>();
    sources.topics().forEach(topic -> topics.put(topic.name(), topic));
    List<ScheduleStatus> schedules =
        topics.values().stream()
            .flatMap(topic -> controls.topics().scheduleStatus(topic.id()).stream())
            .toList();
    List<ScheduleLink> links =
        topics.values().stream().flatMap(topic -> ScheduleLink.of(topic.entry()).stream()).toList();
    if (schedules.isEmpty() && links.isEmpty()) {
      return;
    }
    add(
        Check.SCHEDULES,
        own,
        _ -> {
          var found = new ArrayList<>(ScheduleChecks.check(schedules, sources.now(), access));
          found.addAll(
              ScheduleChecks.links(links, name -> Optional.ofNullable(topics.get(name)), access));
          return found;
        });
  }

  private void checkStorage(Optional<ClusterAdministration> cluster, boolean probe) {
    var status =
        ifAllowed(
            DESCRIBE,
            cluster.orElseGet(() -> new SingleNodeAdministration(controls.broker()))::describe);
    if (cluster.isPresent()) {
      add(Check.CLUSTER, status, StorageChecks::cluster);
    }
    add(Check.DISK, status, this::disk);
    add(
        Check.RETENTION,
        status,
        new DiskForecast(sources, controls.bucket().isPresent(), access, jobs())::check);
    controls
        .bucket()
        .ifPresent(bucket ->
            add(
                Check.BUCKET,
                ifAllowed(
                    DESCRIBE,
                    () ->
                        (probe ? bucket.probe() : completedFuture(bucket.status()))
                            .thenApply(Result::done)),
                found -> StorageChecks.bucket(found, sources, access)));
  }

  private List<Finding> disk(ClusterStatus status) throws IOException {
    Optional<String> whyFull = whyFull();
    Supplier<String> fix =
        () -> StorageChecks.freeSpace(jobs(), sources.topics(), StorageChecks.SHORTEN_RETENTION);
    List<Finding> found = new ArrayList<>(StorageChecks.disk(status, whyFull, fix));
    if (whyFull.isEmpty()) {
      sources.writeFailure().ifPresent(why -> found.add(StorageChecks.failedWrite(why, access)));
    }
    return found;
  }

  private JobWarnings jobs() {
    return controls.topics().jobWarnings(access);
  }

  /** The reason quotes a setting. */
  private Optional<String> whyFull() throws IOException {
    return sources
        .whyFull()
        .map(
            reason -> access.allowsCluster(DESCRIBE_CONFIGS) ? reason : "only the reserve is left");
  }

  private <T> Source<T> ifAllowed(Operation operation, Source<T> source) {
    if (!access.allowsCluster(operation)) {
      return () ->
          Result.refusedFuture(
              BrokerError.FORBIDDEN, "you need %s on the cluster".formatted(operation));
    }
    return once(source);
  }

  /** Reads at most once, however many checks share the result. */
  private static <T> Source<T> once(Source<T> source) {
    var needed = new CompletableFuture<Boolean>();
    var result = needed.thenCompose(_ -> source.read());
    return () -> {
      needed.complete(true);
      return result;
    };
  }

  private void add(Check check, Source<List<Finding>> findings) {
    if (wanted.test(check)) {
      run.add(check, findings.read().thenApply(this::withoutPartialPass));
    }
  }

  /** Such a caller sees only the findings about its own resources, so having none is not a pass. */
  private Result<List<Finding>> withoutPartialPass(Result<List<Finding>> result) {
    return result.flatMap(found ->
        found.isEmpty() && !access.allowsCluster(DESCRIBE)
            ? Result.refused(BrokerError.FORBIDDEN, "you need DESCRIBE on the cluster")
            : result);
  }

  private <T> void add(Check check, Source<T> source, Rule<T> rule) {
    add(
        check,
        () ->
            source
                .read()
                .thenApplyAsync(
                    result -> result.flatMap(found -> apply(rule, found)), sources.reader()));
  }

  private static <T> Result<List<Finding>> apply(Rule<T> rule, T state) {
    try {
      return Result.done(rule.apply(state));
    } catch (IOException e) {
      return Result.refused(BrokerError.STORAGE_FAILED, String.valueOf(e.getMessage()));
    }
  }
}
