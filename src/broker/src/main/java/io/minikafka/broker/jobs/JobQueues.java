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
import io.minikafka.group.GroupEvent;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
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
   * Locks the group's next job, and creates the group if necessary.
   *
   * @param thread the thread of this call, of {@code done} and of the returned action
   * @param done receives empty if no job was available within the wait
   * @return the action that abandons the request, without using an attempt of any job
   */
  public <H> Runnable next(
      Caller caller,
      JobRequest<H> request,
      Executor thread,
      Consumer<Reply<Optional<Job<H>>>> done) {
    DataSession session = sessions.openForRequest(caller, new RequestPeer(thread));
    var token = new UUID(random.nextLong(), random.nextLong());
    var fetch = new JobFetch<>(sessions, session, request, token, done);
    fetch.start();
    return fetch::abandon;
  }

  /**
   * Applies the action to the attempt that the receipt names, durably. The refusal is NOT_OWNER if
   * that attempt is over. The future completes on any thread.
   */
  public CompletableFuture<Result<GroupResult>> settle(
      Caller caller, Receipt receipt, Acknowledgement.Action action) {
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
    var one =
        new ShareRequest.Settlement(receipt.partition(), receipt.offset(), receipt.token(), action);
    var settle = new ShareRequest.Settle(List.of(one), Optional.empty());
    return data.coordinator()
        .ask(ticket -> new GroupEvent.Kafka(ticket, receipt.group(), settle))
        .thenApply(result -> result.flatMap(done -> outcome((ShareResponse.Settled) done)));
  }

  private static Result<GroupResult> outcome(ShareResponse.Settled settled) {
    if (settled.refusal().isPresent()) {
      return Result.refused(settled.refusal().get().error(), settled.refusal().get().message());
    }
    return settled.attempts().getFirst() > 0
        ? Result.done(settled)
        : Result.refused(
            BrokerError.NOT_OWNER,
            "The receipt's lock has ended: it was settled, it expired, or the group was reset");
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
