package io.minikafka.broker.offsets;

import io.minikafka.PartitionId;
import io.minikafka.audit.Audit;
import io.minikafka.audit.EventDraft;
import io.minikafka.caller.Caller;
import io.minikafka.result.Echo;
import io.minikafka.text.Listing;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Logs the changes that operators make to groups. Stateless. */
final class GroupAudit {
  private static final System.Logger LOG = System.getLogger(GroupAudit.class.getName());

  /** The most partitions that one log line names. */
  private static final int NAMED_PARTITIONS = 10;

  private GroupAudit() {}

  /**
   * Logs one line with the change, the caller's principal and host, and the affected partitions.
   *
   * @param what for example {@code "offsets of group 'g' were set"}
   */
  static void log(Caller caller, String what, List<String> partitions) {
    String host = caller.host().isEmpty() ? "the broker" : caller.host();
    String named = partitions.isEmpty() ? "no partition" : Listing.of(partitions, NAMED_PARTITIONS);
    LOG.log(Level.INFO, "%s by %s at %s: %s".formatted(what, caller.principal(), host, named));
  }

  static void describe(EventDraft event, List<PartitionReset> resets) {
    for (PartitionReset reset : resets) {
      String partition = reset.topic() + "-" + reset.partition();
      event.topic(reset.topic());
      reset.oldOffset().ifPresent(offset -> event.before(partition, offset));
      reset.newOffset().ifPresent(offset -> event.after(partition, offset));
    }
  }

  static void started(
      Caller caller,
      String group,
      String topic,
      Map<PartitionId, Long> offsets,
      Audit.Change change) {
    Map<String, Long> named = new LinkedHashMap<>();
    offsets.forEach((id, offset) -> named.put(topic + "-" + id.partition(), offset));
    log(
        caller,
        "group '%s' was started".formatted(Echo.of(group)),
        named.entrySet().stream().map(one -> one.getKey() + " at " + one.getValue()).toList());
    change.applied(event -> named.forEach(event.topic(topic)::after));
  }

  static String inWords(PartitionReset reset) {
    return "%s-%d %s → %s"
        .formatted(
            reset.topic(),
            reset.partition(),
            reset.oldOffset().isPresent() ? reset.oldOffset().getAsLong() : "none",
            reset.newOffset().isPresent() ? reset.newOffset().getAsLong() : "none");
  }
}
