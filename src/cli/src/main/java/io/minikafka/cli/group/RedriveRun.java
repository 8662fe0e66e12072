package io.minikafka.cli.group;

import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.DeadLetterRange;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersResponse;
import io.minikafka.cli.command.CallFailedException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Takes a redrive or its validation through all pages, for the command line and the console. One
 * thread at a time.
 *
 * <p>The broker accepts only a few thousand scattered jobs at once, so a large redrive waits for
 * the workers. Each page continues after the previous one, and a job that fails again is therefore
 * not sent a second time.
 */
public final class RedriveRun {
  public static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The workers have yet to catch up, or new failures have changed the archive. */
  private static final Set<String> PASSING =
      Set.of("LIMIT_REACHED", CallFailedException.STATE_MOVED);

  private final GroupServiceRedriveDeadLettersRequest.Builder request;
  private final LongSupplier nanoTime;
  private final Consumer<Duration> sleep;
  private long progressNanos;

  /** The broker's reason for the current wait; empty if the last page was accepted. */
  private String waitsFor = "";

  private List<DeadLetterRange> scope = List.of();
  private long redriven;
  private long appended;
  private long missing;

  public RedriveRun(GroupServiceRedriveDeadLettersRequest request) {
    this(request, System::nanoTime, time -> LockSupport.parkNanos(time.toNanos()));
  }

  RedriveRun(
      GroupServiceRedriveDeadLettersRequest request,
      LongSupplier nanoTime,
      Consumer<Duration> sleep) {
    this.request = request.toBuilder();
    this.nanoTime = nanoTime;
    this.sleep = sleep;
    this.progressNanos = nanoTime.getAsLong();
  }

  /**
   * Requests the next page, and waits for a second if it is too early for that. Returns whether
   * more remains.
   *
   * @throws StatusRuntimeException for any other error, and once the run {@link #isStalled}
   */
  public boolean step(
      Function<GroupServiceRedriveDeadLettersRequest, GroupServiceRedriveDeadLettersResponse>
          call) {
    GroupServiceRedriveDeadLettersResponse page;
    try {
      page = call.apply(request.build());
    } catch (StatusRuntimeException e) {
      await(e);
      return true;
    }
    waitsFor = "";
    progressNanos = nanoTime.getAsLong();
    redriven += page.getRedrivenCount();
    appended += page.getAppendedCount();
    missing += page.getMissingCount();
    scope = scope.isEmpty() ? page.getScopeList() : scope;
    request.clearRanges().addAllRanges(page.getRemainingList());
    return page.getRemainingCount() > 0;
  }

  private void await(StatusRuntimeException refusal) {
    if (!PASSING.contains(CallFailedException.brokersReason(refusal))) {
      waitsFor = "";
      throw refusal;
    }
    // The message has the size of the workers' backlog, so slow workers count as progress too.
    String reason = String.valueOf(refusal.getStatus().getDescription());
    if (!reason.equals(waitsFor)) {
      waitsFor = reason;
      progressNanos = nanoTime.getAsLong();
    }
    if (isStalled()) {
      throw refusal;
    }
    sleep.accept(PAUSE);
  }

  public boolean isWaiting() {
    return !waitsFor.isEmpty();
  }

  /** Whether it has waited for {@link #PATIENCE} without any progress. */
  public boolean isStalled() {
    return isWaiting() && nanoTime.getAsLong() - progressNanos >= PATIENCE.toNanos();
  }

  /** The request for what an unfinished run has left. */
  public GroupServiceRedriveDeadLettersRequest rest() {
    return request.build();
  }

  /** A validation that counts what an unfinished run has left. */
  public RedriveRun countOfRest() {
    return new RedriveRun(request.clone().setValidateOnly(true).build(), nanoTime, sleep);
  }

  /** The ranges of a validation with fixed ends, so that they leave out later failures. */
  public List<DeadLetterRange> scope() {
    return scope;
  }

  public long redriven() {
    return redriven;
  }

  public long appended() {
    return appended;
  }

  /** The dead letters that stay, because their originals are gone. */
  public long missing() {
    return missing;
  }

  public long sent() {
    return redriven + appended;
  }
}
