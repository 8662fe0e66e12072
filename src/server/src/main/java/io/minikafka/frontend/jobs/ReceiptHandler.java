package io.minikafka.frontend.jobs;

import io.minikafka.broker.jobs.Receipt;
import io.minikafka.group.share.Acknowledgement;

/** Accepts, releases, rejects, renews or returns the attempt that a receipt names. */
final class ReceiptHandler {
  private ReceiptHandler() {}

  static void handle(JobCall call, Acknowledgement.Action action) {
    Receipt receipt =
        Receipt.parse(call.variable("receipt"))
            .orElseThrow(() ->
                JobError.badRequest(
                    "The receipt is malformed; use the job's %s header as it is"
                        .formatted(JobHeaders.RECEIPT)));
    call.await(
        call.queues().settle(call.caller(), receipt, action),
        result -> {
          var _ = JobError.orThrow(result);
          call.response().setStatusCode(204).end();
        });
  }
}
