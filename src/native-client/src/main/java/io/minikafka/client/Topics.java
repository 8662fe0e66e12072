package io.minikafka.client;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A client's cache of topic metadata. Thread-safe and non-blocking. */
final class Topics {
  private final Link link;
  private final Map<String, TopicInfo> known = new ConcurrentHashMap<>();

  Topics(Link link) {
    this.link = link;
  }

  /**
   * Returns cached metadata, or fetches it. Fails with {@link ServerException} UNKNOWN_TOPIC if the
   * topic does not exist.
   */
  CompletableFuture<TopicInfo> info(String name) {
    TopicInfo info = known.get(name);
    return info != null ? CompletableFuture.completedFuture(info) : refresh(name);
  }

  /** Fetches the metadata from the broker. */
  CompletableFuture<TopicInfo> refresh(String name) {
    known.remove(name);
    return link.retrying(api -> api.topic(name))
        .thenApply(info -> {
          known.put(name, info);
          return info;
        });
  }

  void forget(String name) {
    known.remove(name);
  }
}
