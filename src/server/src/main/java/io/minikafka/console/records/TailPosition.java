package io.minikafka.console.records;

import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.EmptyState;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a live tail continues. The page holds it in hidden fields and posts it with each poll.
 *
 * @param total how many records the tail has found
 * @param offsets the next offset of each partition
 * @param behind whether records are waiting, so that the browser polls again at once
 */
record TailPosition(String topicId, long total, List<Long> offsets, boolean behind)
    implements Block {

  /** Without offsets at the first poll. */
  static TailPosition of(Request request, String topicId) {
    if (request.field("offsets").isEmpty()) {
      return new TailPosition(topicId, 0, List.of(), false);
    }
    return new TailPosition(
        request.field("topic-id"),
        Request.number("The total", request.field("total")),
        Stream.of(request.field("offsets").split("_"))
            .map(offset -> Request.number("An offset", offset))
            .toList(),
        false);
  }

  boolean isStart() {
    return offsets.isEmpty();
  }

  /** A partition that was added later is read from its beginning. */
  long offset(int partition) {
    return partition < offsets.size() ? offsets.get(partition) : 0;
  }

  /** A form sends the separator as one byte, so 10,000 partitions stay within its size limit. */
  public String joinedOffsets() {
    return offsets.stream().map(String::valueOf).collect(Collectors.joining("_"));
  }

  public List<EmptyState> placeholders() {
    return total > 0
        ? List.of()
        : List.of(new EmptyState("No new records yet", "They appear here while the tail runs."));
  }

  @Override
  public String template() {
    return "record-tail";
  }
}
