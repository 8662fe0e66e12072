package io.minikafka.broker.jobid;

import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.OffsetReader;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.Durability;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads the records that hints point to, and decides which jobs of a send are duplicates. Blocks;
 * used once.
 *
 * <table>
 *   <caption>The outcome for a job with a hint</caption>
 *   <tr><th>The record<th>The job
 *   <tr><td>is durable, was sent with this ID, and is less than an hour old<td>is a duplicate
 *   <tr><td>cannot be read now, because of the disk or the bucket<td>fails, and can be sent again
 *   <tr><td>is anything else, is corrupt, or is gone<td>is stored
 * </table>
 */
final class Confirmation {
  private final Topic topic;
  private final long nowMs;
  private final Map<Integer, AppendedRecord> outcomes = new HashMap<>();

  /**
   * @param job the index of the job in its send
   */
  record Candidate(int job, ByteBuffer id, int partition, long offset) {}

  private Confirmation(Topic topic, long nowMs) {
    this.topic = topic;
    this.nowMs = nowMs;
  }

  /** Returns the outcome of each job that must not be stored, by its index. */
  static Map<Integer, AppendedRecord> read(Topic topic, List<Candidate> candidates, long nowMs) {
    var confirmation = new Confirmation(topic, nowMs);
    candidates.stream()
        .sorted(Comparator.comparingLong(Candidate::offset))
        .collect(Collectors.groupingBy(Candidate::partition))
        .forEach((number, ascending) ->
            topic
                .partition(number)
                .ifPresent(found -> confirmation.read(new Target(topic, found), ascending)));
    return confirmation.outcomes;
  }

  private void read(Target target, List<Candidate> ascending) {
    long durable = target.partition().snapshot().durable();
    List<Candidate> matches = new ArrayList<>();
    OffsetReader.readEach(
        target,
        ascending.stream().map(Candidate::offset).filter(offset -> offset < durable).toList(),
        (index, result) -> {
          Candidate candidate = ascending.get(index);
          if (result instanceof Result.Refused<RecordFields>(Refusal why) && !isGone(why)) {
            fail(candidate, why);
          } else if (result instanceof Result.Done<RecordFields>(RecordFields record)
              && hasId(record, candidate.id)) {
            matches.add(candidate);
          }
          return true;
        });
    confirmIfAppendedRecently(target, matches);
  }

  private boolean hasId(RecordFields record, ByteBuffer id) {
    IdHeaders.Sent sent = IdHeaders.read(topic, record, nowMs);
    return sent != null && sent.id().equals(id);
  }

  /**
   * A native producer can write any header, but not the append time. Append times never fall, so
   * the records after a recent one need no lookup.
   */
  private void confirmIfAppendedRecently(Target target, List<Candidate> ascending) {
    long appendedMs = Long.MIN_VALUE;
    for (Candidate match : ascending) {
      try {
        if (appendedMs <= nowMs - JobIds.WINDOW_MS
            && target.partition().appendTime(match.offset) instanceof AppendTimeLookup.Found found
            && found.offset() == match.offset) {
          appendedMs = found.appendTime();
        }
        if (appendedMs > nowMs - JobIds.WINDOW_MS) {
          outcomes.put(
              match.job,
              new AppendedRecord.Done(
                  match.partition, match.offset, appendedMs, Durability.FLUSHED));
        }
      } catch (IOException e) {
        fail(match, target.partition().storageFailure(target.text() + ": " + e.getMessage()));
      }
    }
  }

  /** No worker gets such a record. */
  private static boolean isGone(Refusal why) {
    return why.error() == BrokerError.OFFSET_OUT_OF_RANGE
        || why.error() == BrokerError.DAMAGED_RANGE;
  }

  private void fail(Candidate candidate, Refusal why) {
    String message = "Cannot read the earlier job with this ID; retry: " + why.message();
    outcomes.put(
        candidate.job,
        new AppendedRecord.Failed(candidate.partition, Refusal.of(why.error(), message)));
  }
}
