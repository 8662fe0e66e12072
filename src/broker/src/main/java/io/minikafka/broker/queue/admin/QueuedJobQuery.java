package io.minikafka.broker.queue.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.group.share.QueueView.Cursor;
import io.minikafka.group.share.QueuedJobStatus.State;
import io.minikafka.result.Refusal;
import java.util.Optional;

/**
 * Selects a page of a queue's jobs, as {@code QueueServiceListJobsRequest} describes it.
 *
 * @param key empty for any
 * @param position selects only the job at that offset
 * @param pageSize 0 for the largest page
 * @param pageToken empty for the first page
 */
public record QueuedJobQuery(
    String group,
    Optional<State> state,
    String key,
    Optional<Cursor> position,
    int pageSize,
    String pageToken) {
  static final int MAX_PAGE_JOBS = 100;

  private static final int MAX_KEY_BYTES = 4 << 10;

  Optional<Refusal> problem() {
    if (pageSize < 0) {
      return invalid("page_size", "page_size is %d, must be 0 or more".formatted(pageSize));
    }
    if (key.getBytes(UTF_8).length > MAX_KEY_BYTES) {
      return invalid("key", "key exceeds %d bytes".formatted(MAX_KEY_BYTES));
    }
    if (position.isPresent()) {
      long offset = position.get().offset();
      return key.isEmpty() && offset >= 0 && offset < Long.MAX_VALUE
          ? Optional.empty()
          : invalid("position", "a position needs a valid offset, and no key");
    }
    return key.isEmpty() && state.equals(Optional.of(State.FINISHED))
        ? invalid("state", "finished jobs can be found only by key or position")
        : Optional.empty();
  }

  private static Optional<Refusal> invalid(String field, String message) {
    return Optional.of(Refusal.invalid(field, message));
  }

  int limit() {
    return pageSize == 0 ? MAX_PAGE_JOBS : Math.min(pageSize, MAX_PAGE_JOBS);
  }

  boolean wants(State other) {
    return state.orElse(other) == other;
  }
}
