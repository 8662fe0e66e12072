package io.minikafka.broker.share;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Requester;
import io.minikafka.broker.fetch.Fetches;
import io.minikafka.broker.share.ShareWatches.Watch;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.Worker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The holder of record locks in a share group, which is one HTTP request or a Kafka client's {@link
 * ShareSession}. It is used only on the client's thread.
 */
public sealed class ShareWorker permits ShareSession {
  final Requester client;
  final Fetches fetches;
  final ShareFetches shared;
  final String group;
  final Worker holder;
  final Map<UUID, Watch> watches = new HashMap<>();
  private boolean abandoned;

  public ShareWorker(
      Requester client, Fetches fetches, ShareFetches shared, String group, Worker holder) {
    this.client = client;
    this.fetches = fetches;
    this.shared = shared;
    this.group = group;
    this.holder = holder;
  }

  /** Replaces the topics whose new records wake the group. */
  public void watch(Set<UUID> topics) {
    for (UUID topic : topics) {
      watches.computeIfAbsent(
          topic, _ -> shared.watches.add(client.data().coordinator(), group, topic));
    }
    for (UUID topic : List.copyOf(watches.keySet())) {
      if (!topics.contains(topic)) {
        shared.watches.remove(Objects.requireNonNull(watches.remove(topic)));
      }
    }
  }

  /** Sends a request to the coordinator, and continues on the client's thread. */
  public void ask(ShareRequest request, Consumer<Reply<GroupResult>> next) {
    client.ask(
        ticket -> new GroupEvent.Request(ticket, group, request),
        reply -> client.peer().execute(() -> next.accept(reply)));
  }

  /**
   * Sends a request and ignores the response. If an overloaded coordinator drops the request,
   * nothing stays blocked: record locks expire, and a waiting fetch times out.
   */
  void tell(ShareRequest request) {
    client
        .data()
        .coordinator()
        .ask(0, ticket -> new GroupEvent.Request(ticket, group, request), _ -> {});
  }

  /** Ends the worker's wait and releases its locks. Records that were not sent use no attempt. */
  public void abandon() {
    abandoned = true;
    tell(new ShareRequest.Fetch(holder, Map.of(), ShareRequest.Demand.NONE, true));
  }

  boolean isAbandoned() {
    return abandoned;
  }

  void stopWaiting() {
    tell(new ShareRequest.StopWaiting(holder));
  }

  /** Notes that a read of the partition has advanced or failed. */
  void onServed(PartitionId partition) {}
}
