package io.minikafka.frontend.nativeprotocol;

import static io.minikafka.security.acl.Operation.DESCRIBE;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.broker.fetch.OffsetLookup;
import io.minikafka.broker.fetch.OffsetLookup.Offsets;
import io.minikafka.broker.fetch.OffsetLookup.Query;
import io.minikafka.protocol.ListOffsets;
import io.minikafka.result.BrokerError;
import java.util.List;
import java.util.function.Consumer;

/** API 5: translates both versions to and from {@link OffsetLookup}. */
final class OffsetsHandler {
  private static final int ANSWER_BYTES = 16 + 4 + 2 + 8 + 8 + 8 + 8 + 4;

  private final DataPlane data;

  OffsetsHandler(DataPlane data) {
    this.data = data;
  }

  void rangeVersion0(
      ListOffsets.RequestV0 request,
      Session session,
      Consumer<Reply<ListOffsets.ResponseV0>> done) {
    var located = data.locator().locate(request.topic(), request.partition());
    Offsets got =
        OffsetLookup.find(data, new Query(located, OffsetLookup.LATEST, Isolation.NATIVE_V0));
    done.accept(
        got.error() == BrokerError.NONE
            ? Reply.answer(new ListOffsets.ResponseV0(got.logStart(), got.highWatermark()))
            : Reply.failure(got.error(), "The partition is not available"));
  }

  void offsets(
      ListOffsets.Request request, Session session, Consumer<Reply<ListOffsets.Response>> done) {
    List<ListOffsets.Query> asked = request.queries();
    if (!data.limits().rejects(asked.size(), ANSWER_BYTES, done)) {
      OffsetLookup.find(
          data,
          asked.stream()
              .map(q ->
                  new Query(
                      data.locator().locate(session.access(), DESCRIBE, q.topic(), q.partition()),
                      q.query()))
              .toList(),
          reply ->
              done.accept(
                  reply
                      .map(all -> FetchHandler.zip(asked, all, OffsetsHandler::answer))
                      .map(ListOffsets.Response::new)));
    }
  }

  private static ListOffsets.Answer answer(ListOffsets.Query asked, Offsets got) {
    return new ListOffsets.Answer(
        asked.topic(),
        asked.partition(),
        NativeErrors.code(got.error()),
        got.logStart(),
        got.highWatermark(),
        got.found().offset(),
        got.found().timestamp(),
        got.epoch());
  }
}
