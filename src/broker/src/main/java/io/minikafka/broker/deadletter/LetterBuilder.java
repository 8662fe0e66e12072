package io.minikafka.broker.deadletter;

import io.minikafka.TopicIds;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.group.share.ShareProtocol.Failures;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Builds the next dead letters of one partition. A record that can never be copied gets a letter
 * without a copy, so that it does not block the later ones. Blocks; used once.
 */
final class LetterBuilder {
  private static final int MAX_LETTERS = 500;

  /** The last letter may exceed it. */
  private static final int MAX_BYTES = 512 << 10;

  private static final String COMPACTED = "the record was removed by compaction";

  private final Failures failures;
  private final Target source;
  private final long nowMs;
  private final String signingKey;
  private final Deque<Origin> due = new ArrayDeque<>();
  private final List<Long> built = new ArrayList<>();
  private Optional<String> problem = Optional.empty();

  LetterBuilder(Failures failures, Target source, long nowMs, String signingKey) {
    this.failures = failures;
    this.source = source;
    this.nowMs = nowMs;
    this.signingKey = signingKey;
    failures
        .ranges()
        .flatMap(range ->
            LongStream.range(range.first(), range.end())
                .mapToObj(offset ->
                    new Origin(
                        failures.group(),
                        source.topic().name(),
                        source.number(),
                        offset,
                        range.count(),
                        Origin.messageOf(range.failure()))))
        .limit(MAX_LETTERS)
        .forEach(due::add);
  }

  void fill(RecordAppender out) {

    while (hasNext(out)) {
      long next =
          RawRecord.scan(
              source,
              due.getFirst().offset(),
              due.getLast().offset() + 1,
              (offset, record) -> visit(out, offset, record),
              range -> skip(out, range));
      addWithoutCopies(out, next, COMPACTED);
    }
  }

  /** The source offsets of the letters, in order. */
  List<Long> offsets() {
    return built;
  }

  /** Why the next letter could not be built. */
  Optional<String> problem() {
    return problem;
  }

  private boolean hasNext(RecordAppender out) {
    return !due.isEmpty() && problem.isEmpty() && out.bytes() < MAX_BYTES;
  }

  private boolean visit(RecordAppender out, long offset, RawRecord record) {
    addWithoutCopies(out, offset, COMPACTED);
    if (hasNext(out) && due.getFirst().offset() == offset) {
      var timestamp = OptionalLong.of(record.timestamp());
      if (!failures.config().deadLetterCopies()) {
        addWithoutCopy(out, timestamp, "");
        return hasNext(out);
      }
      Optional<Refusal> refusal = add(out, timestamp, due.getFirst().letter(nowMs, record));
      if (refusal.isPresent() && refusal.get().error() == BrokerError.MESSAGE_TOO_LARGE) {
        addWithoutCopy(out, timestamp, "the record is too large: " + refusal.get().message());
      } else {
        advance(refusal);
      }
    }
    return hasNext(out);
  }

  private void skip(RecordAppender out, Skipped range) {
    addWithoutCopies(out, range.from(), COMPACTED);
    switch (range.reason()) {
      case DELETED, LOST -> addWithoutCopies(out, range.to(), "the record was deleted");
      case CORRUPT -> addWithoutCopies(out, range.to(), "the record is corrupt");
      case UNREADABLE, PENDING -> problem = Optional.of(range.message());
    }
  }

  private void addWithoutCopies(RecordAppender out, long end, String why) {
    while (hasNext(out) && due.getFirst().offset() < end) {
      addWithoutCopy(out, OptionalLong.empty(), failures.config().deadLetterCopies() ? why : "");
    }
  }

  private void addWithoutCopy(RecordAppender out, OptionalLong timestamp, String why) {
    advance(add(out, timestamp, due.getFirst().letter(nowMs, why)));
  }

  private Optional<Refusal> add(RecordAppender out, OptionalLong timestamp, RawRecord letter) {
    var id = new RecordId(TopicIds.original(source.topic().id()), timestamp);
    return out.add(LetterSignature.sign(signingKey, id.addTo(letter)));
  }

  private void advance(Optional<Refusal> refusal) {
    if (refusal.isPresent()) {
      problem = refusal.map(Refusal::message);
    } else {
      built.add(due.removeFirst().offset());
    }
  }
}
