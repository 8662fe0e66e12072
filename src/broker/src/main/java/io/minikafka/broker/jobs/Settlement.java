package io.minikafka.broker.jobs;

import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.ShareRequest;

/**
 * What a worker does with one attempt.
 *
 * @param error why it releases or rejects the job; may be empty
 */
public record Settlement(Receipt receipt, Action action, String error) {
  Settlement withoutError() {
    return new Settlement(receipt, action, "");
  }

  ShareRequest.Settlement toRequest() {
    return new ShareRequest.Settlement(
        receipt.partition(), receipt.offset(), receipt.token(), action);
  }
}
