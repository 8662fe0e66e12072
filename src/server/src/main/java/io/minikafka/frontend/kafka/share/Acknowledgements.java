package io.minikafka.frontend.kafka.share;

import io.minikafka.PartitionId;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates the acknowledgement batches of one request, and merges them into ranges. */
final class Acknowledgements {
  /** By Kafka's code: gap, accept, release, reject, renew. */
  private static final List<Action> ACTIONS =
      List.of(Action.FINISH, Action.FINISH, Action.RELEASE, Action.REJECT, Action.RENEW);

  final Map<PartitionId, List<Acknowledgement>> valid = new LinkedHashMap<>();

  /** The partitions with an invalid batch. None of their acknowledgements apply. */
  final Map<PartitionId, Refusal> invalid = new HashMap<>();

  private final boolean mayRenew;

  Acknowledgements(boolean mayRenew) {
    this.mayRenew = mayRenew;
  }

  boolean isEmpty() {
    return valid.isEmpty() && invalid.isEmpty();
  }

  /** {@code codes} has one type for each offset, or one for all. */
  void add(PartitionId partition, long first, long last, List<Byte> codes) {
    if (invalid.containsKey(partition)) {
      return;
    }
    List<Acknowledgement> ranges = valid.computeIfAbsent(partition, _ -> new ArrayList<>());
    String problem = check(ranges.isEmpty() ? 0 : ranges.getLast().end(), first, last, codes);
    if (problem != null) {
      valid.remove(partition);
      invalid.put(partition, Refusal.of(BrokerError.INVALID_REQUEST, problem));
      return;
    }
    for (int i = 0; i < codes.size(); i++) {
      Action action = ACTIONS.get(codes.get(i));
      boolean continues =
          !ranges.isEmpty()
              && ranges.getLast().end() == first + i
              && ranges.getLast().action() == action;
      long from = continues ? ranges.removeLast().first() : first + i;
      ranges.add(new Acknowledgement(from, (codes.size() == 1 ? last : first + i) + 1, action));
    }
  }

  private @Nullable String check(long lowest, long first, long last, List<Byte> codes) {
    if (first < lowest || last < first || last == Long.MAX_VALUE) {
      return "Acknowledged offsets must ascend without overlap.";
    }
    if (codes.size() != 1 && codes.size() != last - first + 1) {
      return "A batch needs one acknowledgement type, or one for each offset.";
    }
    for (byte code : codes) {
      if (code < 0 || code >= ACTIONS.size() || (ACTIONS.get(code) == Action.RENEW && !mayRenew)) {
        return "Acknowledgement type %d is not valid in this request.".formatted(code);
      }
    }
    return null;
  }
}
