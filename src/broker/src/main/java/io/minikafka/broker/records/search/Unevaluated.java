package io.minikafka.broker.records.search;

import io.minikafka.Counted;
import io.minikafka.broker.match.NoResultException.Reason;

/**
 * The records that a search left out for one reason, because its conditions had no result.
 *
 * @param detail the error of the first one, which is at {@code partition} and {@code offset}
 */
public record Unevaluated(Reason reason, long count, int partition, long offset, String detail) {
  Unevaluated plusOne() {
    return new Unevaluated(reason, count + 1, partition, offset, detail);
  }

  public String message() {
    String which =
        switch (reason) {
          case MISSING_FIELD -> "with a missing field";
          case WRONG_FORMAT -> "in another format";
          case UNDECODED -> "that could not be decoded";
          case FAILED -> "for which the filter failed";
          case TOO_COSTLY -> "that exceeded a limit";
        };
    return "left out %s %s, first at partition %d, offset %d: %s"
        .formatted(Counted.grouped(count, "record"), which, partition, offset, detail);
  }
}
