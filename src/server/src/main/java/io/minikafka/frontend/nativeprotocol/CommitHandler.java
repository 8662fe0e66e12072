package io.minikafka.frontend.nativeprotocol;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.groups.AuditedRequests;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.nativeprotocol.NativeRequest;
import io.minikafka.group.nativeprotocol.NativeRequest.CommitPart;
import io.minikafka.group.nativeprotocol.NativeResult;
import io.minikafka.group.nativeprotocol.NativeResult.PartOutcome;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import io.minikafka.protocol.OffsetCommit;
import io.minikafka.protocol.OffsetFetch;
import io.minikafka.result.BrokerError;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topics;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * APIs 6 and 7: translates offset commits and fetches for the coordinator, which applies the rules.
 * Any thread; never blocks.
 */
final class CommitHandler {
  private static final int COMMIT_ANSWER_BYTES = 16 + 4 + 2;

  /** Without metadata. */
  private static final int FETCH_ANSWER_BYTES = 16 + 4 + 1 + 8 + 4 + 8 + 4;

  private final Coordinator coordinator;
  private final BrokerLimits limits;
  private final Topics topics;
  private final AuditedRequests audited;

  CommitHandler(
      Coordinator coordinator, BrokerLimits limits, Topics topics, AuditedRequests audited) {
    this.audited = audited;
    this.topics = topics;
    this.coordinator = coordinator;
    this.limits = limits;
  }

  void commitVersion0(
      OffsetCommit.RequestV0 request,
      Session session,
      Consumer<Reply<OffsetCommit.ResponseV0>> done) {
    send(
        session,
        request.group(),
        request.member(),
        () ->
            topics
                .topic(request.topic())
                .map(topic -> new PartitionId(topic.id(), request.partition()))
                .stream()
                .toList(),
        ticket ->
            new NativeRequest.Commit0(
                ticket,
                session.id(),
                request.group(),
                request.member(),
                request.generation(),
                request.topic(),
                request.partition(),
                request.offset(),
                coordinator.logEnds()),
        done,
        result -> Reply.answer(new OffsetCommit.ResponseV0()));
  }

  void commit(
      OffsetCommit.Request request, Session session, Consumer<Reply<OffsetCommit.Response>> done) {
    if (limits.rejects(request.partitions().size(), COMMIT_ANSWER_BYTES, done)) {
      return;
    }
    List<CommitPart> parts =
        request.partitions().stream()
            .map(part ->
                new CommitPart(
                    new PartitionId(part.topic(), part.partition()),
                    part.grant(),
                    part.offset(),
                    part.epoch(),
                    part.metadata()))
            .toList();
    send(
        session,
        request.group(),
        request.member(),
        () -> parts.stream().map(CommitPart::partition).toList(),
        ticket ->
            new NativeRequest.Commit(
                ticket,
                session.id(),
                request.group(),
                request.member(),
                parts,
                coordinator.logEnds()),
        done,
        result -> {
          List<PartOutcome> outcomes = ((NativeResult.Committed) result).parts();
          return Reply.answer(
              new OffsetCommit.Response(outcomes.stream().map(CommitHandler::answer).toList()));
        });
  }

  /** A commit without a member can move a group as a reset does. */
  private <R> void send(
      Session session,
      String group,
      String member,
      Supplier<List<PartitionId>> partitions,
      LongFunction<GroupEvent> commit,
      Consumer<Reply<R>> done,
      Function<GroupResult, Reply<R>> reply) {
    if (member.isEmpty() && audited.isEnabled()) {
      session.await(
          audited.commit(session.caller(), group, partitions.get(), "", commit), done, reply);
    } else {
      session.ask(commit, done, reply);
    }
  }

  private static OffsetCommit.Answer answer(PartOutcome outcome) {
    return new OffsetCommit.Answer(
        outcome.partition().topicId(),
        outcome.partition().partition(),
        NativeErrors.code(outcome.error().orElse(BrokerError.NONE)));
  }

  void offsetVersion0(
      OffsetFetch.RequestV0 request,
      Session session,
      Consumer<Reply<OffsetFetch.ResponseV0>> done) {
    session.ask(
        ticket ->
            new NativeRequest.FetchOffset0(
                ticket, request.group(), request.topic(), request.partition()),
        done,
        result -> {
          Optional<CommittedOffset> commit =
              ((GroupResult.Offsets) result)
                  .offsets().stream().findFirst().flatMap(FetchedOffset::commit);
          return Reply.answer(
              new OffsetFetch.ResponseV0(
                  commit.isPresent(), commit.map(CommittedOffset::offset).orElse(0L)));
        });
  }

  void offsets(
      OffsetFetch.Request request, Session session, Consumer<Reply<OffsetFetch.Response>> done) {
    if (limits.rejects(request.partitions().size(), FETCH_ANSWER_BYTES, done)) {
      return;
    }
    Access access = session.access();
    // Named partitions were checked before; a request for all of them is a listing.
    Predicate<FetchedOffset> visible =
        one ->
            !request.partitions().isEmpty()
                || topics
                    .nameOf(one.partition().topicId())
                    .map(access::seesTopic)
                    .orElse(access.isUnrestricted());
    session.ask(
        ticket -> new GroupEvent.FetchOffsets(ticket, request.group(), request.partitions()),
        done,
        result ->
            Reply.answer(
                new OffsetFetch.Response(
                    ((GroupResult.Offsets) result)
                        .offsets().stream().filter(visible).map(CommitHandler::answer).toList())));
  }

  private static OffsetFetch.Answer answer(FetchedOffset fetched) {
    PartitionId partition = fetched.partition();
    return fetched
        .commit()
        .map(commit ->
            new OffsetFetch.Answer(
                partition.topicId(),
                partition.partition(),
                true,
                commit.offset(),
                commit.epoch(),
                commit.committedAtMs(),
                commit.metadata()))
        .orElseGet(() ->
            new OffsetFetch.Answer(partition.topicId(), partition.partition(), false, 0, 0, 0, ""));
  }
}
