package io.minikafka.broker.records.resend;

import io.minikafka.broker.api.Feed;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.records.resend.JobCopyRules.Original;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.broker.records.search.Search;
import io.minikafka.broker.records.search.SearchPage;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Resends the matches of one short search, in order. Used once.
 *
 * <ol>
 *   <li>The search runs to its end. It fixed the ends of its ranges when it started, so copies in
 *       the same topic are never found.
 *   <li>The matches are sent in windows, each after the one before it has ended.
 *   <li>If the first fails, the call is refused. If a later one fails, the call returns the exact
 *       count and leaves that match in the remaining ranges, where the next call meets it first.
 *   <li>If storage refuses a match but accepts a later one of its window, no range describes the
 *       rest. The call then fails with an unknown outcome.
 * </ol>
 */
final class MatchResender {
  private final Feed<SearchPage> search;
  private final Selector selector;
  private final Sender sender;
  private final BooleanSupplier mayContinue;
  private final Runnable onEnd;
  private final Executor executor;
  private final CompletableFuture<Result<ResentMatches>> result = new CompletableFuture<>();
  private final Deque<Original> unsent = new ArrayDeque<>();
  private final List<Skipped> skipped = new ArrayList<>();
  private int sent;

  /** The matches that the {@link JobCopyRules} leave out. */
  private final List<Original> omitted = new ArrayList<>();

  interface Selector {
    /** Returns the matches that may be sent, in order. */
    CompletableFuture<Result<List<Original>>> select(List<Original> matches);
  }

  interface Sender {
    /** Sends the first matches, at least one, and returns their outcomes. */
    CompletableFuture<List<Result<AppendedRecord>>> send(List<Original> matches);
  }

  /**
   * @param search in the order of offsets, with a limit on its results. It stays open until the
   *     end, because its memory covers the matches.
   * @param mayContinue whether to send another window; the first is always sent
   * @param onEnd runs after the last record that is sent, even after a cancellation
   */
  MatchResender(
      Feed<SearchPage> search,
      Selector selector,
      Sender sender,
      BooleanSupplier mayContinue,
      Runnable onEnd,
      Executor executor) {
    this.search = search;
    this.selector = selector;
    this.sender = sender;
    this.mayContinue = mayContinue;
    this.onEnd = onEnd;
    this.executor = executor;
  }

  /** Cancelling the result stops it after the records in flight. */
  CompletableFuture<Result<ResentMatches>> start() {
    var _ = result.whenComplete((_, _) -> search.close());
    collect();
    return result;
  }

  private void collect() {
    then(
        search.next(),
        next -> {
          switch (next) {
            case Result.Done<Optional<SearchPage>>(var page) -> page.ifPresent(this::add);
            case Result.Refused<Optional<SearchPage>>(Refusal why) ->
                result.complete(Result.refused(why));
          }
        });
  }

  private void add(SearchPage page) {
    page.records()
        .forEach(record ->
            unsent.add(new Original(record.partition(), record.offset(), record.timestamp())));
    skipped.addAll(page.skipped());
    if (page.end().isPresent()) {
      then(selector.select(List.copyOf(unsent)), selected -> onSelected(selected, page));
    } else {
      collect();
    }
  }

  private void onSelected(Result<List<Original>> selected, SearchPage last) {
    switch (selected) {
      case Result.Refused<List<Original>>(Refusal why) -> result.complete(Result.refused(why));
      case Result.Done<List<Original>>(var kept) -> {
        if (kept.size() < unsent.size()) {
          omitted.addAll(unsent);
          omitted.removeAll(Set.copyOf(kept));
          unsent.clear();
          unsent.addAll(kept);
        }
        sendNext(last);
      }
    }
  }

  private void sendNext(SearchPage last) {
    if (unsent.isEmpty() || result.isDone() || (sent > 0 && !mayContinue.getAsBoolean())) {
      finish(last);
      return;
    }
    then(sender.send(List.copyOf(unsent)), outcomes -> onSent(outcomes, last));
  }

  private void onSent(List<Result<AppendedRecord>> outcomes, SearchPage last) {
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i) instanceof Result.Refused<AppendedRecord>(Refusal why)) {
        onRefused(why, outcomes.stream().skip(i).anyMatch(Result.Done.class::isInstance), last);
        return;
      }
      unsent.remove();
      sent++;
    }
    sendNext(last);
  }

  private void onRefused(Refusal why, boolean laterWasSent, SearchPage last) {
    Original match = unsent.element();
    String message =
        "cannot resend offset %d of partition %d: %s"
            .formatted(match.offset(), match.partition(), why.message());
    if (laterWasSent) {
      onEnd.run();
      result.complete(
          Result.refused(BrokerError.INTERNAL_ERROR, message + "; later records were sent"));
    } else if (sent > 0) {
      finish(last);
    } else {
      result.complete(Result.refused(why.error(), message));
    }
  }

  private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
    var _ =
        step.thenAcceptAsync(next, executor)
            .exceptionally(failure -> {
              onEnd.run();
              result.completeExceptionally(failure);
              return null;
            });
  }

  private void finish(SearchPage last) {
    onEnd.run();
    Map<Integer, Search.Range> remaining = new TreeMap<>();
    last.remaining().forEach(range -> remaining.put(range.partition(), range));
    for (Original match : unsent.reversed()) {
      Search.Range later = remaining.get(match.partition());
      OptionalLong to = later == null ? OptionalLong.of(match.offset() + 1) : later.to();
      remaining.put(
          match.partition(),
          new Search.Range(match.partition(), OptionalLong.of(match.offset()), to));
    }
    var page =
        new SearchPage(
            List.of(), skipped, last.progress(), last.end(), List.copyOf(remaining.values()));
    // A schedule has one partition. The next call finds the matches after an unsent one again.
    long end = unsent.isEmpty() ? Long.MAX_VALUE : unsent.element().offset();
    int omittedCount = (int) omitted.stream().filter(match -> match.offset() < end).count();
    result.complete(Result.done(new ResentMatches(sent, omittedCount, page)));
  }
}
