package io.minikafka.frontend.nativeprotocol;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.append.Appender;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.ProducerIds;
import io.minikafka.broker.session.DataSession;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.AppendResult.Appended;
import io.minikafka.partition.Durability;
import io.minikafka.protocol.InitProducer;
import io.minikafka.protocol.Produce;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.BatchMarker;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** APIs 3 and 12: translates every version to and from {@link Appender}. */
final class ProduceHandler {
  /** By their number on the wire. */
  private static final List<Durability> DURABILITIES =
      List.of(Durability.TOPIC, Durability.WRITTEN, Durability.FLUSHED);

  private static final Produce.Response NOT_APPENDED =
      new Produce.Response(0, 0, 0, 0, 0, 0, false);

  private final Topics topics;
  private final Locator locator;
  private final ProducerIds ids;

  ProduceHandler(Topics topics, ProducerIds ids) {
    this.locator = new Locator(topics);
    this.ids = ids;
    this.topics = topics;
  }

  void initProducer(Consumer<Reply<InitProducer.Response>> done) {
    var _ =
        ids.allocate()
            .whenComplete((result, _) ->
                done.accept(
                    switch (result) {
                      case Result.Done<Long>(Long id) ->
                          Reply.answer(new InitProducer.Response(id));
                      case Result.Refused<Long>(Refusal refusal) -> Reply.failure(refusal);
                      case null -> Reply.internalError();
                    }));
  }

  void produce(
      Produce.Request request, DataSession session, Consumer<Reply<Produce.Response>> done) {
    produce(request, 0, session, done);
  }

  void produceVersion2(
      Produce.RequestV2 request, DataSession session, Consumer<Reply<Produce.Response>> done) {
    produce(request.request(), Integer.toUnsignedLong(request.precedingBytes()), session, done);
  }

  void produceVersion3(
      Produce.RequestV3 request, DataSession session, Consumer<Reply<Produce.ResponseV3>> done) {
    var results = new Produce.BatchResult[request.batches().size()];
    if (results.length == 0) {
      done.accept(Reply.answer(new Produce.ResponseV3(List.of())));
    }
    var remaining = new AtomicInteger(results.length);
    var rules = new NativeRules(session.access(), topics);
    for (int i = 0; i < results.length; i++) {
      int index = i;
      Consumer<Reply<Produce.Response>> completed =
          reply -> {
            results[index] = result(reply);
            if (remaining.decrementAndGet() == 0) {
              done.accept(Reply.answer(new Produce.ResponseV3(List.of(results))));
            }
          };
      Produce.RequestV2 batch = request.batches().get(i);
      Optional<Refusal> denial =
          rules.access().isUnrestricted() ? Optional.empty() : rules.check(Produce.V2, batch);
      if (denial.isPresent()) {
        completed.accept(Reply.failure(denial.get()));
      } else {
        produceVersion2(batch, session, completed);
      }
    }
  }

  private static Produce.BatchResult result(Reply<Produce.Response> reply) {
    return switch (reply) {
      case Reply.Answer<Produce.Response>(var response) -> new Produce.BatchResult(0, "", response);
      case Reply.Failure<?>(var why) ->
          new Produce.BatchResult(NativeErrors.code(why.error()), why.message(), NOT_APPENDED);
      case Reply.Abandoned<?> _ -> result(Reply.internalError());
    };
  }

  /** The error under which the request metrics count the response. */
  static int firstError(Produce.ResponseV3 response) {
    return response.results().stream()
        .mapToInt(Produce.BatchResult::error)
        .filter(error -> error != 0)
        .findFirst()
        .orElse(0);
  }

  private void produce(
      Produce.Request request,
      long precedingBytes,
      DataSession session,
      Consumer<Reply<Produce.Response>> done) {
    if (request.durability() >= DURABILITIES.size()) {
      done.accept(
          Reply.failure(
              BrokerError.INVALID_REQUEST,
              "durability is %d, must be 0 to %d"
                  .formatted(request.durability(), DURABILITIES.size() - 1)));
      return;
    }
    session
        .appender()
        .append(
            locator.locate(request.topic(), Integer.toUnsignedLong(request.partition())),
            request.epoch(),
            Math.max(request.batch().length(), precedingBytes),
            () -> BatchCheck.version1(request.batch()),
            DURABILITIES.get(request.durability()),
            reply -> done.accept(reply.map(ProduceHandler::response)));
  }

  void produceVersion0(
      Produce.RequestV0 request, DataSession session, Consumer<Reply<Produce.ResponseV0>> done) {
    Bytes records = request.records();
    session
        .appender()
        .append(
            locator.locate(request.topic(), request.partition()),
            0,
            (long) BatchMarker.BYTES + records.length(),
            () -> BatchCheck.version0(records, request.count()),
            Durability.TOPIC,
            reply -> done.accept(reply.map(r -> new Produce.ResponseV0(r.baseOffset()))));
  }

  private static Produce.Response response(Appended done) {
    return new Produce.Response(
        done.baseOffset(),
        done.durable(),
        done.logStart(),
        done.appendTime(),
        done.epoch(),
        DURABILITIES.indexOf(done.reached()),
        done.duplicate());
  }
}
