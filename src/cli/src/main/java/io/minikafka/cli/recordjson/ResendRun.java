package io.minikafka.cli.recordjson;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.RecordServiceGrpc.RecordServiceBlockingStub;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceResendResponse;
import io.minikafka.admin.v1.SearchRange;
import io.minikafka.admin.v1.SkipReason;
import io.minikafka.admin.v1.SkippedRange;
import io.minikafka.admin.v1.UnevaluatedReason;
import io.minikafka.admin.v1.UnevaluatedRecords;
import io.minikafka.cli.command.CallFailedException;
import java.net.ConnectException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Repeats RecordService.Resend until nothing remains, and keeps the count. One thread. */
public final class ResendRun {
  private static final int MAX_NOTES = 20;

  /**
   * A lost response leaves the records of one call uncertain, so the calls start small. They grow
   * with the count, because each reads its first batch again.
   */
  private static final int MIN_CALL_RECORDS = 100;

  private static final int MAX_CALL_RECORDS = 10_000;

  /** After these, the broker may have appended records that it could not report. */
  private static final Set<Status.Code> UNCERTAIN =
      Set.of(
          Status.Code.CANCELLED,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.INTERNAL,
          Status.Code.UNAVAILABLE,
          Status.Code.UNKNOWN);

  /** A record that lacks a field, or is in another format, simply does not match. */
  private static final Set<UnevaluatedReason> MISMATCHES =
      Set.of(
          UnevaluatedReason.UNEVALUATED_REASON_MISSING_FIELD,
          UnevaluatedReason.UNEVALUATED_REASON_WRONG_FORMAT);

  private final RecordServiceResendRequest.Builder request;
  private final long wanted;
  private final Map<Object, String> notes = new LinkedHashMap<>();
  private List<SearchRange> remaining = List.of();
  private long sent;
  private long omittedJobs;
  private boolean done;
  private boolean uncertain;
  private boolean incomplete;

  public ResendRun(RecordServiceResendRequest first) {
    this.request = first.toBuilder();
    long max = first.getSearch().getMaxRecords();
    this.wanted = max == 0 ? Long.MAX_VALUE : max;
  }

  /** Makes one call, or waits a second for the quota. Returns whether more are needed. */
  public boolean step(RecordServiceBlockingStub records) {
    uncertain = false;
    request
        .getSearchBuilder()
        .setMaxRecords(
            Math.min(wanted - sent, Math.clamp(sent, MIN_CALL_RECORDS, MAX_CALL_RECORDS)));
    try {
      add(records.resend(request.build()));
    } catch (StatusRuntimeException e) {
      if (!CallFailedException.brokersReason(e).equals("THROTTLED")) {
        uncertain =
            UNCERTAIN.contains(e.getStatus().getCode())
                && !(e.getCause() instanceof ConnectException);
        throw e;
      }
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    }
    return !done;
  }

  private void add(RecordServiceResendResponse response) {
    sent += response.getSentCount();
    omittedJobs += response.getOmittedJobCount();
    remaining = response.getRemainingList();
    done = remaining.isEmpty() || sent >= wanted;
    request.getSearchBuilder().clearLastOffsets().clearRanges().addAllRanges(remaining);

    for (SkippedRange range : response.getSkippedList()) {
      note(range, range.getMessage());
      incomplete |=
          range.getReason() == SkipReason.SKIP_REASON_CORRUPT
              || range.getReason() == SkipReason.SKIP_REASON_UNREADABLE;
    }
    if (response.getProgress().getUndecodedCount() > 0) {
      note(
          "undecoded",
          "some records could not be decoded, so their stored bytes were searched: "
              + response.getProgress().getDecodeError());
    }
    for (UnevaluatedRecords some : response.getProgress().getUnevaluatedList()) {
      if (!MISMATCHES.contains(some.getReason())) {
        incomplete |= some.getReason() != UnevaluatedReason.UNEVALUATED_REASON_FAILED;
        note(
            some.getReason(),
            "records that the conditions could not test are left out, such as offset %d of partition %d; a search tells why"
                .formatted(some.getOffset(), some.getPartition()));
      }
    }
  }

  private void note(Object cause, String text) {
    if (notes.size() < MAX_NOTES) {
      notes.putIfAbsent(cause, text);
    }
  }

  public long sent() {
    return sent;
  }

  /** Where to continue; empty before the first response and at the end. */
  public List<SearchRange> remaining() {
    return remaining;
  }

  /** Why matches may have been missed. */
  public List<String> notes() {
    return List.copyOf(notes.values());
  }

  /** Whether records were left out that could not be read, decoded or tested in time. */
  public boolean isIncomplete() {
    return incomplete;
  }

  /** Whether the last call failed without telling what it had sent. */
  public boolean isUncertain() {
    return uncertain;
  }

  /** The records of a schedule that were left out, because they are not waiting jobs. */
  public long omittedJobs() {
    return omittedJobs;
  }

  /** For the records of a schedule that a copy has left out. */
  public static String describeOmitted(long count) {
    return "skipped %s of delivered, cancelled or replaced jobs"
        .formatted(Counted.grouped(count, "record"));
  }

  /** Such as "3 records to orders". */
  public String summary() {
    return Counted.grouped(sent, "record")
        + " to "
        + request.getTopic()
        + (omittedJobs > 0 ? "; " + describeOmitted(omittedJobs) : "")
        + (uncertain
            ? "; up to %s may have been sent"
                .formatted(Counted.grouped(request.getSearch().getMaxRecords(), "more record"))
            : "");
  }
}
