package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.jobs.Receipt;
import io.minikafka.broker.jobs.Settlement;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.group.share.Acknowledgement;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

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
    if (call.route().readsBody()) {
      call.await(readText(call), text -> settle(call, new Settlement(receipt, action, text)));
    } else {
      Duration delay = call.parameters().duration("delay", MAX_DELAY).orElse(Duration.ZERO);
      settle(call, new Settlement(receipt, action, "", delay.toMillis()));
    }
  }

  /** Reads the start of the body, and discards the rest. Never fails. */
  private static CompletableFuture<String> readText(JobCall call) {
    var text = new CompletableFuture<String>();
    Buffer start = Buffer.buffer();
    Runnable complete = () -> text.complete(start.toString(UTF_8));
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

  private static void settle(JobCall call, Settlement settlement) {
    call.await(
        call.queues().settle(call.caller(), settlement),
        result -> {
          int lockMs = JobError.orThrow(result);
          if (call.route() == JobRoute.RENEW) {
            call.response().putHeader(JobHeaders.LOCK_MS, Integer.toString(lockMs));
          }
          call.response().setStatusCode(204).end();
        });
  }
}
