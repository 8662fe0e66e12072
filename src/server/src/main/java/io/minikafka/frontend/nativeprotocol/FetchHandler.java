package io.minikafka.frontend.nativeprotocol;

import static io.minikafka.security.acl.Operation.READ;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.broker.fetch.FetchSession;
import io.minikafka.broker.fetch.FetchSession.PartitionKey;
import io.minikafka.broker.fetch.Fetcher;
import io.minikafka.broker.fetch.Fetcher.Limits;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.broker.fetch.PartitionData;
import io.minikafka.broker.fetch.Position;
import io.minikafka.broker.session.DataSession;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.protocol.Fetch;
import io.minikafka.record.Entry;
import io.minikafka.result.BrokerError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** API 4: translates every version to and from {@link Fetcher}. */
final class FetchHandler {
  /** Entry kinds that cannot be converted for a client. */
  private static final int REQUIRED_KINDS = 1 << Entry.KIND_MARKER | 1 << Entry.KIND_ATTRIBUTED;

  // Response sizes without records and topic names.
  private static final long HEADER_BYTES = 64;
  private static final int V0_PARTITION_BYTES = 4 + 4 + 2 + 8 + 8 + 4;
  private static final int V1_PARTITION_BYTES = 16 + 4 + 2 + 8 + 8 + 4 + 8 + 8 + 4;

  private final DataPlane data;

  FetchHandler(DataPlane data) {
    this.data = data;
  }

  void fetch(Fetch.Request request, DataSession session, Consumer<Reply<Fetch.Response>> done) {
    if (rejects(request, done)) {
      return;
    }
    List<Fetch.Partition> asked = request.partitions();
    List<Position> positions = new ArrayList<>(asked.size());
    for (Fetch.Partition one : asked) {
      var located = data.locator().locate(session.access(), READ, one.topic(), one.partition());
      positions.add(new Position(located, one.offset(), one.lastEpoch(), one.maxBytes()));
    }
    long overhead = HEADER_BYTES + (long) V1_PARTITION_BYTES * asked.size();
    session
        .fetches()
        .fetch(
            positions,
            limits(request, overhead),
            encoder(request),
            reply ->
                done.accept(
                    reply.map(all ->
                        new Fetch.Response(
                            zip(asked, all, (one, got) -> version1(key(one), got))))));
  }

  void fetchVersion2(
      Fetch.RequestV2 incremental, DataSession session, Consumer<Reply<Fetch.ResponseV2>> done) {
    Fetch.Request request = incremental.request();
    if (rejects(request, done)) {
      return;
    }
    boolean full = incremental.sequence() == 0;
    FetchSession fetches =
        full
            ? FetchSession.open(session.fetches())
            : FetchSession.of(session.fetches()).orElse(null);
    var updates =
        request.partitions().stream()
            .map(one ->
                new FetchSession.Update(
                    key(one), one.offset(), one.lastEpoch(), LeaderEpochs.UNKNOWN, one.maxBytes()))
            .toList();
    List<PartitionKey> forgotten =
        full
            ? List.of()
            : incremental.forgotten().stream()
                .map(id -> new PartitionKey(id.topicId(), "", id.partition()))
                .toList();
    if (fetches != null
        && fetches.expects(incremental.sequence())
        && fetches.update(updates, forgotten)) {
      fetches.fetch(
          key -> data.locator().locate(session.access(), READ, key.topicId(), key.partition()),
          limits(request, fetches.responseBytes()),
          encoder(request),
          reply -> done.accept(reply.map(FetchHandler::version2)));
    } else if (full) {
      fetch(
          request,
          session,
          reply -> done.accept(reply.map(all -> new Fetch.ResponseV2(false, all.answers()))));
    } else {
      done.accept(Reply.answer(new Fetch.ResponseV2(false, List.of())));
    }
  }

  private <R> boolean rejects(Fetch.Request request, Consumer<Reply<R>> done) {
    if ((request.kinds() & REQUIRED_KINDS) != REQUIRED_KINDS) {
      String message =
          "kinds is %#x; bits 0 (batch header) and 1 (attributed record) must be set"
              .formatted(request.kinds());
      done.accept(Reply.failure(BrokerError.INVALID_REQUEST, message));
      return true;
    }
    return data.limits().rejects(request.partitions().size(), V1_PARTITION_BYTES, done);
  }

  private static Limits limits(Fetch.Request request, long overheadBytes) {
    return new Limits(
        request.maxWaitMs(),
        request.minBytes(),
        request.maxBytes(),
        overheadBytes,
        Fetcher.Api.NATIVE,
        (request.kinds() & (1 << Entry.KIND_KAFKA_BATCH)) == 0,
        Isolation.NATIVE);
  }

  private FetchEncoder encoder(Fetch.Request request) {
    return new V1Encoder((request.kinds() & (1 << Entry.KIND_GAP)) != 0, data.pool());
  }

  private static PartitionKey key(Fetch.Partition asked) {
    return new PartitionKey(asked.topic(), "", asked.partition());
  }

  void fetchVersion0(
      Fetch.RequestV0 request, DataSession session, Consumer<Reply<Fetch.ResponseV0>> done) {
    List<Fetch.PartitionV0> asked = request.partitions();
    if (data.limits().rejects(asked.size(), V0_PARTITION_BYTES, done)) {
      return;
    }
    List<Position> positions = new ArrayList<>(asked.size());
    long overhead = HEADER_BYTES;
    for (Fetch.PartitionV0 one : asked) {
      var located = data.locator().locate(session.access(), READ, one.topic(), one.partition());
      positions.add(new Position(located, one.offset(), 0, one.maxBytes()));
      // UTF-8 takes at most three bytes per char.
      overhead += V0_PARTITION_BYTES + 3L * one.topic().length();
    }
    session
        .fetches()
        .fetch(
            positions,
            new Limits(
                request.maxWaitMs(),
                1,
                Integer.MAX_VALUE,
                overhead,
                Fetcher.Api.NATIVE_V0,
                true,
                Isolation.NATIVE_V0),
            (entries, log, from, _) -> V0Conversion.convert(entries, log.hash(), from, data.pool()),
            reply ->
                done.accept(
                    reply.map(
                        all -> new Fetch.ResponseV0(zip(asked, all, FetchHandler::version0)))));
  }

  private static Fetch.ResponseV2 version2(List<FetchSession.Change> changes) {
    return new Fetch.ResponseV2(
        true, changes.stream().map(change -> version1(change.key(), change.data())).toList());
  }

  private static Fetch.Answer version1(PartitionKey asked, PartitionData got) {
    return new Fetch.Answer(
        asked.topicId(),
        asked.partition(),
        NativeErrors.code(reported(got)),
        got.highWatermark(),
        got.logStart(),
        got.epoch(),
        got.from(),
        got.error() == BrokerError.NONE ? 0 : got.to(),
        got.records());
  }

  private static Fetch.AnswerV0 version0(Fetch.PartitionV0 asked, PartitionData got) {
    int error = NativeErrors.of(reported(got)).forVersion0().code();
    return new Fetch.AnswerV0(
        asked.topic(),
        asked.partition(),
        error,
        got.highWatermark(),
        got.logStart(),
        got.records());
  }

  /** Released clients have no error that only means "retry", but they repeat an empty fetch. */
  private static BrokerError reported(PartitionData got) {
    return got.error() == BrokerError.BUCKET_UNAVAILABLE ? BrokerError.NONE : got.error();
  }

  /** Pairs each element of a request with its result. */
  static <Q, D, A> List<A> zip(List<Q> asked, List<D> results, BiFunction<Q, D, A> answer) {
    List<A> answers = new ArrayList<>(asked.size());
    for (int i = 0; i < asked.size(); i++) {
      answers.add(answer.apply(asked.get(i), results.get(i)));
    }
    return answers;
  }
}
