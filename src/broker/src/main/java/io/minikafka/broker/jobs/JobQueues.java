package io.minikafka.broker.jobs;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.GROUP;

import io.minikafka.Pressure;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.session.DataSession;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Takes jobs and settles their receipts. Both need READ on the group and topic. Thread-safe. */
public final class JobQueues {
  private static final Refusal TOPIC_GONE =
      Refusal.of(BrokerError.NOT_OWNER, "The receipt's topic does not exist any more");
  private static final Refusal STALE =
      Refusal.of(
          BrokerError.NOT_OWNER,
          "The receipt's lock has ended: it was settled, it expired, or the group was reset");
  private static final SecureRandom RANDOM = new SecureRandom();

  private final DataSessions sessions;
  private final DataPlane data;
  private final RandomGenerator random;

  public JobQueues(DataSessions sessions) {
    this(sessions, RANDOM);
  }

  /**
   * @param random creates the requests' tokens, which also decide the order of the partitions
   */
  JobQueues(DataSessions sessions, RandomGenerator random) {
    this.sessions = sessions;
    this.data = sessions.data();
    this.random = random;
  }

  /**
   * Applies the settlements, and locks the group's next jobs with the same fsync. Creates the group
   * if necessary. Where it may take no job, a request with settlements succeeds without jobs.
   *
   * @param thread the thread of this call, of {@code done} and of the returned action
   * @param done receives no jobs if none was available within the wait
   * @return the action that abandons the request, without using an attempt of any job
   */
  public <H> Runnable work(
      Caller caller, JobRequest<H> request, Executor thread, Consumer<Reply<Jobs<H>>> done) {
    // A request holds its texts until the fsync, also after its client has left.
    int errorChars = request.errorChars();
    if (errorChars > 0 && !sessions.jobErrors().tryReserve(errorChars)) {
      return work(caller, request.withoutErrors(), thread, done);
    }
    Consumer<Reply<Jobs<H>>> release = _ -> sessions.jobErrors().release(errorChars);
    DataSession session = sessions.openForRequest(caller, new RequestPeer(thread));
    var token = new UUID(random.nextLong(), random.nextLong());
    var fetch = new JobFetch<>(sessions, session, request, token, release.andThen(done));
    fetch.start();
    return fetch::abandon;
  }

  /**
   * Applies a settlement of any group and topic, durably. The refusal is NOT_OWNER if its attempt
   * is over. The future completes on any thread, with the group's lock duration.
   */
  public CompletableFuture<Result<Integer>> settle(Caller caller, Settlement settlement) {
    Receipt receipt = settlement.receipt();
    Access access = data.security().access(caller);
    Optional<String> topic = data.topics().nameOf(receipt.partition().topicId());
    Optional<Refusal> refusal =
        access
            .check(READ, GROUP, receipt.group())
            .or(() ->
                topic.isEmpty()
                    ? Optional.of(TOPIC_GONE)
                    : access.checkResolvedTopic(READ, topic.get()));
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(Result.refused(refusal.get()));
    }
    int errorChars = settlement.error().length();
    if (errorChars > 0 && !sessions.jobErrors().tryReserve(errorChars)) {
      return settle(caller, settlement.withoutError());
    }
    return new Settlements(sessions, receipt.group(), List.of(settlement))
        .apply()
        .whenComplete((_, _) -> sessions.jobErrors().release(errorChars))
        .thenApply(result ->
            result.flatMap(done ->
                done.gone().isEmpty() ? Result.done(done.lockMs()) : Result.refused(STALE)));
  }

  /** A session of one request has no further requests to slow down. */
  private record RequestPeer(Executor thread) implements Session.Peer {
    @Override
    public void execute(Runnable work) {
      thread.execute(work);
    }

    @Override
    public void slowDown(Pressure pressure) {}

    @Override
    public boolean congested() {
      return false;
    }
  }
}
