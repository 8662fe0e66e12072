package io.minikafka.broker.jobs;

import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.ShareRequest;

/**
 * What a worker does with one attempt.
 *
 * @param error why it releases or rejects the job; may be empty
 * @param delayMs how long a returned job is snoozed; 0 for any other action
 */
public record Settlement(Receipt receipt, Action action, String error, long delayMs) {
  ShareRequest.Settlement toRequest() {
    return new ShareRequest.Settlement(
        receipt.partition(), receipt.offset(), receipt.token(), action, delayMs);
  }
}
