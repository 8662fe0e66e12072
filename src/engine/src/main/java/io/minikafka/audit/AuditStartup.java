package io.minikafka.audit;

import io.minikafka.caller.Caller;
import io.minikafka.directory.MetaStore;
import io.minikafka.partition.Partition;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Opens the trail of a starting broker, and records what happened since its last event. */
public final class AuditStartup {
  private static final System.Logger LOG = System.getLogger(AuditStartup.class.getName());

  /** An i64: the end of the trail's partition 0 when a start could last not write its event. */
  private static final String UNRECORDED_RUN = "audit-unrecorded-run";

  /** One user needs this many days to fill a partition. */
  private static final int DAYS_TO_FILL = 32;

  private final Topics topics;
  private final MetaStore meta;
  private final long retentionMs;
  private final long retentionBytes;
  private final AuditTrail trail;

  /**
   * @param topics need not be recovered yet
   * @param retentionBytes for each partition
   */
  public AuditStartup(
      Topics topics,
      MetaStore meta,
      long retentionMs,
      long retentionBytes,
      AuditTrail.Dependencies dependencies) {
    this.topics = topics;
    this.meta = meta;
    this.retentionMs = retentionMs;
    this.retentionBytes = retentionBytes;
    this.trail =
        new AuditTrail(
            new AuditTopic(topics, AuditTopic.settings(retentionMs, retentionBytes)),
            retentionBytes / DAYS_TO_FILL,
            dependencies);
  }

  public AuditTrail trail() {
    return trail;
  }

  /**
   * Call after recovery; blocks until the event is durable. No change may begin earlier, because a
   * crash would otherwise leave the previous {@code audit.stop} as the last event.
   */
  public void recordStart(String version, boolean restored) {
    Optional<AuditEvent> last = lastEvent(topics);
    gapReason(last, restored)
        .ifPresent(reason -> {
          var gap =
              new EventDraft(Caller.BROKER, AuditAction.AUDIT_GAP, "").detail("reason", reason);
          last.ifPresent(event -> gap.detail("from", event.time()));
          var _ = trail.add(gap);
        });
    var start = new EventDraft(Caller.BROKER, AuditAction.AUDIT_START, "");
    topics
        .topic(Topic.AUDIT)
        .map(topic -> topic.entry().own().own())
        .ifPresent(stored ->
            start.difference(
                limits(
                    stored.getOrDefault(SettingKey.RETENTION_MS, ""),
                    stored.getOrDefault(SettingKey.RETENTION_BYTES, "")),
                limits(Long.toString(retentionMs), Long.toString(retentionBytes))));
    recordOrMarkRun(trail, start.detail("version", version), topics, meta);
  }

  private Optional<String> gapReason(Optional<AuditEvent> last, boolean restored) {
    if (restored) {
      return Optional.of("restored");
    }
    if (last.isPresent() && !last.get().is(AuditAction.AUDIT_STOP)) {
      return Optional.of(last.get().is(AuditAction.AUDIT_DISABLE) ? "disabled" : "unclean-stop");
    }
    return followsUnrecordedRun() ? Optional.of("unrecorded-run") : Optional.empty();
  }

  private boolean followsUnrecordedRun() {
    try {
      return meta.read(UNRECORDED_RUN).filter(mark -> mark.value().equals(end(topics))).isPresent();
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Assuming a gap in the audit trail: {0}", e.getMessage());
      return true;
    }
  }

  /**
   * If this run never writes an event, the trail still ends with the previous {@code audit.stop}.
   * The mark uses the space that is reserved for deletions, and any later event outdates it.
   */
  private static void recordOrMarkRun(
      AuditTrail trail, EventDraft event, Topics topics, MetaStore meta) {
    if (trail.add(event).join().isEmpty()) {
      return;
    }
    try {
      long version = meta.read(UNRECORDED_RUN).map(MetaStore.Versioned::version).orElse(0L);
      var _ = meta.replaceFromReserve(UNRECORDED_RUN, end(topics), version);
    } catch (IOException e) {
      LOG.log(Level.ERROR, "Cannot record the gap in the audit trail: {0}", e.getMessage());
    }
  }

  private static ByteBuffer end(Topics topics) {
    long end =
        AuditTopic.partition(topics, Category.CHANGES).map(Partition::highWatermark).orElse(0L);
    return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(0, end);
  }

  private static Map<String, String> limits(String ms, String bytes) {
    return Map.of(SettingKey.RETENTION_MS.key(), ms, SettingKey.RETENTION_BYTES.key(), bytes);
  }

  /** For a broker that has a trail, but starts with the audit off. Blocks. */
  public static void recordDisabled(
      Topics topics, MetaStore meta, AuditTrail.Dependencies dependencies) {
    if (lastEvent(topics).filter(last -> last.is(AuditAction.AUDIT_DISABLE)).isEmpty()) {
      var unchanged = new AuditTopic(topics, List.of());
      var trail = new AuditTrail(unchanged, Long.MAX_VALUE, dependencies);
      var disable = new EventDraft(Caller.BROKER, AuditAction.AUDIT_DISABLE, "");
      recordOrMarkRun(trail, disable, topics, meta);
    }
  }

  private static Optional<AuditEvent> lastEvent(Topics topics) {
    return AuditTopic.partition(topics, Category.CHANGES)
        .flatMap(partition -> new ReverseScan(partition, Long.MAX_VALUE, 0, _ -> {}).peek());
  }
}
