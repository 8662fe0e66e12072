package io.minikafka.broker.jobs;

import io.minikafka.broker.session.DataSessions;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse.Settled;
import io.minikafka.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The settlements of one authorized request, on their way through the coordinator. Any thread. */
record Settlements(DataSessions sessions, String group, List<Settlement> all) {
  record Outcome(List<Receipt> gone, int lockMs) {}

  ShareRequest.Settle toEvent(Optional<ShareRequest.JoinAndFetch> take) {
    return new ShareRequest.Settle(all.stream().map(Settlement::toRequest).toList(), take);
  }

  /** Applies them without taking jobs; see {@link #onSettled}. */
  CompletableFuture<Result<Outcome>> apply() {
    return sessions
        .data()
        .coordinator()
        .ask(ticket -> new GroupEvent.Request(ticket, group, toEvent(Optional.empty())))
        .thenApply(result -> result.flatMap(settled -> onSettled((Settled) settled)));
  }

  /** Keeps the error texts of those that succeeded, and returns the receipts of the others. */
  Result<Outcome> onSettled(Settled settled) {
    List<Receipt> gone = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      Receipt receipt = all.get(i).receipt();
      String error = all.get(i).error();
      int attempt = settled.attempts().get(i);
      if (attempt == 0) {
        gone.add(receipt);
      } else if (!error.isEmpty()) {
        sessions.jobErrors().record(group, receipt.partition(), receipt.offset(), attempt, error);
      }
    }
    return settled
        .refusal()
        .map(why -> Result.<Outcome>refused(why.error(), why.message()))
        .orElse(Result.done(new Outcome(gone, settled.lockMs())));
  }
}
