package io.minikafka.broker.queue.admin;

import io.minikafka.TopicPartition;
import io.minikafka.group.share.QueueView.Cursor;
import io.minikafka.group.share.QueuedJobStatus.State;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.Optional;

/** Where a list of jobs continues. Its token needs no escaping in a URL. */
sealed interface ListCursor {
  String token();

  /** At a job that is running, retrying or waiting. */
  record InState(State state, Cursor at) implements ListCursor {
    @Override
    public String token() {
      return state + ":" + text(at);
    }
  }

  record InFailed(String at) implements ListCursor {
    @Override
    public String token() {
      return "FAILED:" + at;
    }
  }

  /**
   * In the search for a key, which goes backward from {@code end}.
   *
   * @param hasMatch whether an earlier page had a job
   */
  record InSearch(Cursor end, boolean hasMatch) implements ListCursor {
    @Override
    public String token() {
      return (hasMatch ? "FOUND:" : "KEY:") + text(end);
    }
  }

  /** Running jobs come first and waiting ones last, because a backlog would hide all others. */
  static ListCursor first(QueuedJobQuery query) {
    return query.key().isEmpty()
        ? first(query.state().orElse(State.RUNNING))
        : new InSearch(Cursor.FIRST, false);
  }

  private static ListCursor first(State state) {
    return state == State.FAILED ? new InFailed("") : new InState(state, Cursor.FIRST);
  }

  /** The start of the next state, for a list of all states. */
  static Optional<ListCursor> after(State state) {
    return switch (state) {
      case RUNNING -> Optional.of(first(State.RETRYING));
      case RETRYING -> Optional.of(first(State.FAILED));
      case FAILED -> Optional.of(first(State.WAITING));
      case WAITING, FINISHED -> Optional.empty();
    };
  }

  static Result<ListCursor> of(QueuedJobQuery query) {
    if (query.pageToken().isEmpty()) {
      return Result.done(first(query));
    }
    try {
      ListCursor cursor = parse(query.pageToken().split(":", -1));
      if (cursor.fits(query)) {
        return Result.done(cursor);
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      // A malformed token gets the same error as that of another list.
    }
    return Result.refused(
        Refusal.invalid(
            "page_token", "the token of the next page is invalid, or belongs to other filters"));
  }

  private boolean fits(QueuedJobQuery query) {
    boolean isByState = query.key().isEmpty();
    return switch (this) {
      case InState(State state, Cursor _) -> isByState && query.wants(state);
      case InFailed _ -> isByState && query.wants(State.FAILED);
      case InSearch _ -> !isByState;
    };
  }

  private static ListCursor parse(String[] parts) {
    if (parts[0].equals("FAILED")) {
      return new InFailed(parts[1]);
    }
    var at =
        new Cursor(
            new TopicPartition(parts[1], Integer.parseInt(parts[2])),
            Math.max(0, Long.parseLong(parts[3])));
    return switch (parts[0]) {
      case "KEY", "FOUND" -> new InSearch(at, parts[0].equals("FOUND"));
      case "RUNNING", "RETRYING", "WAITING" -> new InState(State.valueOf(parts[0]), at);
      default -> throw new IllegalArgumentException();
    };
  }

  private static String text(Cursor at) {
    return at.partition().topic() + ":" + at.partition().partition() + ":" + at.offset();
  }
}
