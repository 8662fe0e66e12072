package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.jobs.JobRequest;
import io.minikafka.broker.jobs.Jobs;
import io.minikafka.broker.jobs.Receipt;
import io.minikafka.broker.jobs.Settlement;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Accepts, releases, rejects, renews or returns the attempt that a receipt names. */
final class ReceiptHandler {
  /** A slower error text is kept as far as it has arrived, because the lock may end meanwhile. */
  private static final int TEXT_TIMEOUT_MS = 1_000;

  /** Includes the rest of a last character, which {@link JobErrors} then leaves out whole. */
  private static final int TEXT_BYTES = JobErrors.MAX_TEXT_BYTES + 3;

  private static final String MAX_DELAY =
      Duration.ofMillis(Acknowledgement.MAX_DELAY_MS).toHours() + "h";

  private ReceiptHandler() {}

  static void handle(JobCall call, Acknowledgement.Action action) {
    Receipt receipt =
        Receipt.parse(call.variable("receipt"))
            .orElseThrow(() ->
                JobError.badRequest(
                    "The receipt is malformed; use the job's %s header as it is"
                        .formatted(JobHeaders.RECEIPT)));
    String topic = authorize(call, receipt);
    long delayMs = call.parameters().duration("delay", MAX_DELAY).orElse(Duration.ZERO).toMillis();
    call.takePlace(JobPlaces.Priority.RECEIPT, topic);
    Consumer<String> settle =
        error -> settle(call, topic, new Settlement(receipt, action, error, delayMs));
    if (call.route().readsBody()) {
      call.await(readText(call), settle);
    } else {
      settle.accept("");
    }
  }

  /** Returns the receipt's topic, whose name a refusal must not reveal. */
  private static String authorize(JobCall call, Receipt receipt) {
    call.authorize(Operation.READ, ResourceType.GROUP, receipt.group());
    String topic =
        call.data()
            .topics()
            .nameOf(receipt.partition().topicId())
            .orElseThrow(() -> new JobError(410, "The receipt's topic does not exist any more"));
    JobError.throwIfPresent(call.access().checkResolvedTopic(Operation.READ, topic));
    return topic;
  }

  /** Reads the start of the body, and discards the rest. Never fails. */
  private static CompletableFuture<String> readText(JobCall call) {
    var text = new CompletableFuture<String>();
    Buffer start = Buffer.buffer();
    Runnable complete =
        () -> {
          call.place().stopWaiting();
          text.complete(start.toString(UTF_8));
        };
    call.place().awaitBody();
    Vertx vertx = call.loop().owner();
    long timer = vertx.setTimer(TEXT_TIMEOUT_MS, _ -> complete.run());
    call.onEnd(() -> vertx.cancelTimer(timer));
    call.request()
        .endHandler(_ -> complete.run())
        .handler(chunk -> {
          start.appendBuffer(chunk, 0, Math.min(chunk.length(), TEXT_BYTES - start.length()));
          if (start.length() == TEXT_BYTES && !text.isDone()) {
            complete.run();
          }
        });
    call.resumeBody();
    return text;
  }

  private static void settle(JobCall call, String topic, Settlement one) {
    var request = new JobRequest<>(one.receipt().group(), topic, List.of(one), 0, 0, _ -> "");
    call.work(request, reply -> call.step(() -> respond(call, reply)));
  }

  private static void respond(JobCall call, Reply<Jobs<String>> reply) {
    call.checkLease();
    if (reply instanceof Reply.Failure<?>(Refusal why)) {
      throw JobError.of(why);
    }
    if (!(reply instanceof Reply.Answer(Jobs<String> settled)) || !settled.gone().isEmpty()) {
      throw new JobError(
          410, "The receipt's lock has ended: it was settled, it expired, or the group was reset");
    }
    if (call.route() == JobRoute.RENEW) {
      call.response().putHeader(JobHeaders.LOCK_MS, Integer.toString(settled.lockMs()));
    }
    call.response().setStatusCode(204).end();
  }
}
