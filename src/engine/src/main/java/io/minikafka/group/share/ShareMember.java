package io.minikafka.group.share;

import io.minikafka.group.Footprint;
import java.util.List;

/**
 * The stored state of a member. It is assigned every partition of its topics.
 *
 * @param rack empty if it has none
 * @param topics sorted
 */
public record ShareMember(
    String id, String rack, String clientId, String host, List<String> topics) {
  /** The client ID of a member that stands for HTTP workers. */
  static final String HTTP_CLIENT = "http";

  public ShareMember {
    topics = List.copyOf(topics);
  }

  boolean isHttp() {
    return clientId.equals(HTTP_CLIENT);
  }

  long heapBytes() {
    return Footprint.ofMember(topics)
        + 2L * (id.length() + rack.length() + clientId.length() + host.length());
  }
}
