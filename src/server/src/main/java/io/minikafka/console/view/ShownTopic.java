package io.minikafka.console.view;

import io.grpc.Status;
import io.minikafka.console.http.Request;

/**
 * The ID of the topic that a dialog showed. A later topic of the same name has other records at the
 * same offsets, so the confirmation must not apply to it.
 */
public final class ShownTopic {
  /** The field that carries the ID. */
  public static final String FIELD = "topic-id";

  private ShownTopic() {}

  /** Call it before reading what the dialog shows. */
  public static String id(Request request, String topic) {
    return TopicViews.describe(request, topic).getTopic().getId();
  }

  /** For a call that has no {@code expected_topic_id}. */
  public static void require(Request request, String topic) {
    String shown = request.field(FIELD);
    if (!shown.isEmpty() && !shown.equals(id(request, topic))) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "Topic '%s' was deleted and created again since the preview; nothing was changed."
                  .formatted(topic))
          .asRuntimeException();
    }
  }
}
