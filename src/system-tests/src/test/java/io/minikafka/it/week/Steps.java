package io.minikafka.it.week;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/** The operator's procedures, as the manual gives them. Clients run unless it says to stop them. */
final class Steps implements AutoCloseable {
  private static final List<String> KEYED_TOPICS = List.of("payroll", "orders", "jobs", "clicks");
  private static final Duration STALL = Duration.ofSeconds(2);

  private final Deployment deployment;
  private final Access access;
  private final Random random;
  private final ClientHistory history;
  private final Resources resources;
  private final Jobs jobs;
  private final Progress progress;
  private final LogAudit audit;
  private final Clients clients;
  private final DeniedUser deniedUser;
  private final SteadyTraffic steady;
  private int undeletes;
  private int names;

  Steps(Deployment deployment, Access access, Random random, Report report) throws Exception {
    this.deployment = deployment;
    this.access = access;
    this.random = random;
    history = new ClientHistory(report);
    resources = new Resources(access);
    jobs = new Jobs(history, report);
    progress = new Progress(deployment, history, jobs, report);
    audit = new LogAudit(deployment, access, resources, history, report);
    clients = new Clients(deployment, access, history, jobs);
    deniedUser = new DeniedUser(access, report);
    steady = new SteadyTraffic(deployment, access, clients, history, report);
    undeletes = random.nextInt(KEYED_TOPICS.size());
  }

  void begin() throws Exception {
    deployment.awaitHealthy();
    apply();
    Path schema = Files.writeString(access.directory().resolve("salary.avsc"), DeniedUser.SCHEMA);
    for (String subject : DeniedUser.SUBJECTS) {
      deployment.run("schema register " + subject + " " + schema);
    }
    awaitDeniedUser("payroll");
    awaitProgress();
    steady.check();
  }

  void run(Step step) throws Exception {
    switch (step) {
      case RESTART -> restart();
      case CRASH, FAILOVER -> killLeader();
      case STORAGE_CRASH -> killStorageNode();
      case STALL -> stallDuringRebalance();
      case ADD_PARTITION -> addPartition(pick(KEYED_TOPICS));
      case CHANGE_CONFIG -> changeConfigs();
      case APPLY -> apply();
      case ROTATE_PASSWORD -> rotatePassword(pick(Resources.USERS));
      case UNDELETE -> undelete(KEYED_TOPICS.get(undeletes++ % KEYED_TOPICS.size()));
      case COPY -> copyPayroll();
      case RESTORE -> restore();
      case REDRIVE -> redrive();
      case ERASE -> erase();
      case NIGHT -> stopOverNight();
      case ROTATE_BUCKET_KEY -> rotateBucketKey();
    }
  }

  void awaitProgress() throws Exception {
    clients.startAll();
    progress.awaitAll();
  }

  /** It exits with 1 if anything is broken. */
  void runDoctor() throws Exception {
    deployment.run("doctor");
  }

  void end() throws Exception {
    redrive();
    audit.check();
    progress.awaitConsumers();
    awaitDeniedUser("payroll");
    deployment.run("log verify");
    steady.check();
    Report.log("checked " + history.stored().size() + " records");
  }

  private void restart() throws Exception {
    int exitCode = deployment.leader().node().terminate();
    deployment.startBrokers();
    assertEquals(143, exitCode, "the exit code after SIGTERM");
  }

  /** Records expire during the stop, so the next start has deletions on hold. */
  private void stopOverNight() throws Exception {
    String topic = newName("sessions");
    deployment.run("topic create " + topic + " --config retention.ms=12h");
    deployment.run("log append " + topic + " 0 --value expires");
    deployment.stopFor(Duration.ofHours(14));
    awaitProgress();
    String findings = deployment.run("doctor");
    assertTrue(findings.contains("[retention-hold]"), findings);
  }

  private void rotateBucketKey() throws Exception {
    long leader = deployment.leader().node().pid();
    deployment.rotateBucketKey();
    storeRecoveryPoint(newName("scratch"));
    awaitProgress();
    assertEquals(leader, deployment.leader().node().pid(), "the leader's process");
  }

  private void killLeader() throws Exception {
    deployment.leader().node().kill();
    deployment.startBrokers();
  }

  private void killStorageNode() throws Exception {
    Node node = pick(deployment.storageNodes());
    node.kill();
    progress.awaitProducers();
    node.start().awaitOutput(" serves: ");
  }

  /** The heartbeat that brings a new member its partitions times out. */
  private void stallDuringRebalance() throws Exception {
    Client member = Client.RDKAFKA_CONSUMER_3;
    clients.stop(member::equals);
    progress.awaitAll();
    Node leader = deployment.leader().node();
    try (Admin admin = Admin.create(access.kafkaConfig(member.user))) {
      clients.startAll();
      Node.await(
          "partitions for a third member", () -> hasReleasedPartitions(admin, member.group()));
    }
    leader.suspend();
    Thread.sleep(STALL);
    leader.resume();
  }

  private static boolean hasReleasedPartitions(Admin admin, String group) throws Exception {
    var members = admin.describeConsumerGroups(List.of(group)).all().get().get(group).members();
    return members.size() == 3
        && members.stream()
            .allMatch(member ->
                member
                    .targetAssignment()
                    .orElseThrow()
                    .topicPartitions()
                    .containsAll(member.assignment().topicPartitions()));
  }

  private void addPartition(String topic) throws Exception {
    deployment.run("topic alter " + topic + " --partitions " + resources.addPartition(topic));
    // Unless the broker assigns its partitions, a client takes five minutes to notice a new one.
    clients.restart(client ->
        client.topics().contains(topic)
            && client.role != Client.Role.CONSUMER_PROTOCOL
            && client.role != Client.Role.QUEUE);
  }

  private void changeConfigs() throws Exception {
    for (String config :
        List.of("segment.bytes=16KiB", "retention.ms=30d", "flush.policy=interval")) {
      deployment.run("topic alter " + pick(Resources.TOPICS) + " --config " + config);
    }
    deployment.run(
        "group alter workers --config share.retry.backoff.ms=" + random.nextInt(100, 1000));
  }

  private void apply() throws Exception {
    String line = "apply --prune --allow-data-loss -f " + resources.writeNextRevision();
    deployment.run(line);
    deployment.run(line + " --dry-run");
  }

  private void rotatePassword(String user) throws Exception {
    Map<String, Object> revoked = access.kafkaConfig(user);
    // A client needs a valid password to leave its group or to end its transaction.
    clients.stop(client -> client.user.equals(user) && client.role != Client.Role.PRODUCER);
    Path file = Files.writeString(access.passwordFile(user), newName("secret"));
    deployment.run("user set-password " + user + " --yes --new-password-file " + file);
    clients.restart(client -> client.user.equals(user));
    try (var consumer = Access.consumer(revoked)) {
      assertThrows(SaslAuthenticationException.class, consumer::listTopics);
    }
  }

  /** The running producer creates the topic again before the operator restores it. */
  private void undelete(String topic) throws Exception {
    String replaced = topic + "-replaced";
    Predicate<Client> reads = client -> !client.isProducer() && client.topics().contains(topic);
    jobs.setProvisional(topic.equals("jobs"));
    deployment.run("topic delete " + topic + " --yes");
    progress.awaitProducers();
    deployment.run("topic restore " + topic);
    if (random.nextBoolean()) {
      // Closing commits their positions in the replaced topic.
      clients.restart(reads.and(client -> client.role == Client.Role.SELF_ASSIGNED));
    }
    if (topic.equals("payroll")) {
      awaitDeniedUser(replaced);
    }
    audit.checkReadable(Client.matching(reads).getFirst().user, replaced);
    audit.expectResendOf(replaced);
    deployment.run("search " + replaced + " --resend-to " + topic);
    deployment.run("topic delete " + replaced + " --yes");
    progress.awaitProducers();
    jobs.setProvisional(false);
    audit.check();
  }

  private void copyPayroll() throws Exception {
    String copy = newName("copy");
    deployment.run(
        "topic restore payroll --as " + copy + " --at " + storeRecoveryPoint(newName("scratch")));
    awaitDeniedUser(copy);
    audit.checkReadable(Client.PAYROLL.user, copy);
    deployment.run("topic delete " + copy + " --yes");
  }

  /** Every consumer reads past the backup, so that the restored log uses its offsets again. */
  private void restore() throws Exception {
    jobs.setProvisional(true);
    Set<RecordId> backedUp = history.stored();
    String source;
    if (deployment.setup.hasBucket()) {
      source = "--at=" + storeRecoveryPoint(newName("scratch"));
    } else {
      source = access.directory().resolve(newName("backup")).toString();
      deployment.run("backup create " + source);
    }
    progress.awaitAll();
    clients.stop(Client.INVOICES::equals);
    deployment.stopBrokers();
    deployment.restore(source);
    history.rollBackTo(backedUp);
    jobs.setProvisional(false);
    deployment.startBrokers();
    if (deployment.setup.hasBucket()) {
      deployment.run("broker resume-retention --yes");
    }
    awaitProgress();
    audit.check();
  }

  /** A deletion stores a point at once, which saves waiting a minute. Returns a time after it. */
  private Instant storeRecoveryPoint(String scratchTopic) throws Exception {
    deployment.run("topic create " + scratchTopic);
    deployment.run("log append " + scratchTopic + " 0 --value personal");
    deployment.run("topic delete " + scratchTopic + " --yes");
    return deployment.now();
  }

  /**
   * Repeats the command, because the last letters may still be in flight. It exits with 1 for the
   * letters of a deleted jobs-replaced, so the check is that every failed job runs.
   */
  private void redrive() throws Exception {
    jobs.fixFailures();
    progress.awaitProducers();
    List<RecordId> failed = history.unreceived(Client.WORKERS, progress.due());
    String line = "group redrive workers --yes";
    boolean done =
        deployment.eventually(() -> {
          deployment.attempt(line);
          return history.unreceived(Client.WORKERS, failed).isEmpty();
        });
    if (!done) {
      throw new AssertionError("failed jobs did not run again: " + deployment.attempt(line));
    }
  }

  private void erase() throws Exception {
    String topic = newName("personal");
    storeRecoveryPoint(topic);
    deployment.run("topic restore " + topic + " --dry-run");
    deployment.run("bucket erase-history --yes");
    assertFalse(
        deployment.run("topic points").contains(topic), "the history lists an erased topic");
    assertEquals(
        1, deployment.attempt("topic restore " + topic).exitCode(), "restoring an erased topic");
    audit.check();
  }

  private void awaitDeniedUser(String topic) throws Exception {
    assertTrue(
        deployment.eventually(deniedUser.alsoTry(topic)), "the denied user gets no responses");
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String newName(String prefix) {
    return prefix + "-" + ++names;
  }

  @Override
  public void close() {
    try (clients) {
      deniedUser.close();
    }
  }
}
