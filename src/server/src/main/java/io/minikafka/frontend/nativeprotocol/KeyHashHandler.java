package io.minikafka.frontend.nativeprotocol;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.records.keys.KeySample;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.protocol.InferKeyHash;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.ClientHash;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** API 14: reports a topic's key hash, but no key, so a writer may ask for it. Any thread. */
final class KeyHashHandler {
  private static final System.Logger LOG = System.getLogger(KeyHashHandler.class.getName());

  private final CompletableFuture<RecordAccess> records;

  KeyHashHandler(CompletableFuture<RecordAccess> records) {
    this.records = records;
  }

  void infer(InferKeyHash.Request request, Consumer<Reply<InferKeyHash.Response>> done) {
    var _ =
        records
            .thenCompose(access -> access.sampleKeys(request.topic()))
            .thenApply(KeyHashHandler::reply)
            .exceptionally(failure -> {
              LOG.log(Level.ERROR, "Sampling a topic's keys failed", failure);
              return Reply.internalError();
            })
            .thenAccept(done);
  }

  private static Reply<InferKeyHash.Response> reply(Result<TopicKeys> sample) {
    return switch (sample.flatMap(keys -> keys.hash().map(hash -> response(hash, keys.recent())))) {
      case Result.Done<InferKeyHash.Response>(var response) -> Reply.answer(response);
      case Result.Refused<InferKeyHash.Response>(Refusal refusal) -> Reply.failure(refusal);
    };
  }

  private static InferKeyHash.Response response(ClientHash hash, KeySample recent) {
    return new InferKeyHash.Response(
        hash.label(),
        recent.size(),
        recent.misses(hash),
        recent.fitting().stream().map(ClientHash::label).toList());
  }
}
