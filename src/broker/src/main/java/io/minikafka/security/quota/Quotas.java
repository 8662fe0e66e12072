package io.minikafka.security.quota;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Codecs;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.security.store.StoredValue;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The stored byte-rate quotas and their enforcement. Any thread. */
public final class Quotas {
  private static final System.Logger LOG = System.getLogger(Quotas.class.getName());
  private static final int MAX_PRINCIPAL_CHARS = 1024;
  private static final Comparator<Quota> BY_PRINCIPAL = Comparator.comparing(Quota::principal);

  /** Sorted by principal. */
  private final StoredValue<List<Quota>> stored;

  private final Throttle produce;
  private final Throttle fetch;
  private final Audit audit;
  private volatile boolean stopped;

  /**
   * A change to one quota. An absent rate keeps its current value, and a rate of 0 removes it.
   *
   * @param user empty for the default quota
   */
  public record Change(Optional<String> user, OptionalLong produceRate, OptionalLong fetchRate) {
    private Quota applyTo(List<Quota> all) {
      Quota old = find(all, user.orElse(Quota.DEFAULT));
      return new Quota(
          old.principal(),
          produceRate.orElse(old.produceRate()),
          fetchRate.orElse(old.fetchRate()));
    }
  }

  /** In bytes per second; 0 is unset. */
  public record Rates(long produce, long fetch) {}

  public Quotas(SecurityDependencies dependencies) {
    audit = dependencies.audit();
    stored =
        new StoredValue<>(
            dependencies.meta(),
            dependencies.worker(),
            "quotas",
            Codecs.list(Quota.CODEC),
            List.of());
    produce = new Throttle(principal -> rate(principal, Quota::produceRate), dependencies.timers());
    fetch = new Throttle(principal -> rate(principal, Quota::fetchRate), dependencies.timers());
  }

  public Throttle produce() {
    return produce;
  }

  public Throttle fetch() {
    return fetch;
  }

  public List<Quota> list() {
    return stored.get();
  }

  /** Ends all delays, so that they do not hold up a shutdown. */
  public void stop() {
    stopped = true;
  }

  private long rate(String principal, ToLongFunction<Quota> direction) {
    List<Quota> all = stored.get();
    if (all.isEmpty() || stopped) {
      return 0;
    }
    long own = direction.applyAsLong(find(all, principal));
    return own > 0 ? own : direction.applyAsLong(find(all, Quota.DEFAULT));
  }

  private static Quota find(List<Quota> all, String principal) {
    Quota unset = new Quota(principal, 0, 0);
    int index = Collections.binarySearch(all, unset, BY_PRINCIPAL);
    return index < 0 ? unset : all.get(index);
  }

  /** Completes with the resulting quota once it is durable. */
  public CompletableFuture<Result<Quota>> alter(
      Caller caller, Change change, boolean validateOnly) {
    return alter(caller, change, Optional.empty(), validateOnly);
  }

  /**
   * @param expected the rates that a preview showed; empty accepts any
   */
  public CompletableFuture<Result<Quota>> alter(
      Caller caller, Change change, Optional<Rates> expected, boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.QUOTA_SET,
        change.user.orElse("*"),
        validateOnly,
        audited -> alter(caller, change, expected, validateOnly, audited));
  }

  private CompletableFuture<Result<Quota>> alter(
      Caller caller,
      Change change,
      Optional<Rates> expected,
      boolean validateOnly,
      Audit.Change audited) {
    Optional<Refusal> invalid = check(change);
    if (invalid.isPresent() || validateOnly) {
      return CompletableFuture.completedFuture(
          invalid.isPresent()
              ? Result.refused(invalid.get())
              : Result.done(change.applyTo(list())));
    }
    var before = new AtomicReference<Quota>();
    return stored
        .update(all -> {
          Quota old = find(all, change.user.orElse(Quota.DEFAULT));
          before.set(old);
          var rates = new Rates(old.produceRate(), old.fetchRate());
          return expected.orElse(rates).equals(rates)
              ? Result.done(with(all, change.applyTo(all)))
              : Result.refused(Refusal.sincePreview("the quota was changed"));
        })
        .thenApply(result ->
            result
                .map(change::applyTo)
                .map(quota ->
                    reported(caller, Objects.requireNonNull(before.get()), quota, audited)))
        // A caller that cancels must not skip the log line.
        .copy();
  }

  private static Optional<Refusal> check(Change change) {
    if (change
        .user
        .filter(name -> name.isBlank() || name.equals("*") || name.length() > MAX_PRINCIPAL_CHARS)
        .isPresent()) {
      return Optional.of(
          Refusal.invalid(
              "user",
              "Name one user in 1 to %d characters, or change the default quota"
                  .formatted(MAX_PRINCIPAL_CHARS)));
    }
    boolean produce = change.produceRate.orElse(0) < 0;
    return produce || change.fetchRate.orElse(0) < 0
        ? Optional.of(
            Refusal.invalid(
                produce ? "produce_bytes_per_second" : "fetch_bytes_per_second",
                "A rate must not be negative"))
        : Optional.empty();
  }

  private static List<Quota> with(List<Quota> all, Quota changed) {
    return Stream.concat(
            all.stream().filter(quota -> !quota.principal().equals(changed.principal())),
            Stream.of(changed))
        .filter(quota -> quota.produceRate() > 0 || quota.fetchRate() > 0)
        .sorted(BY_PRINCIPAL)
        .toList();
  }

  private static Map<String, Long> rates(Quota quota) {
    return Map.of("produce", quota.produceRate(), "fetch", quota.fetchRate());
  }

  private static Quota reported(Caller caller, Quota before, Quota quota, Audit.Change audited) {
    if (quota.equals(before)) {
      return quota;
    }
    audited.applied(event -> event.difference(rates(before), rates(quota)));
    LOG.log(
        Level.INFO,
        "%s: produce %d, fetch %d bytes/s (0 is unset), set by %s from %s"
            .formatted(
                quota.isDefault() ? "Default quota" : "Quota of '" + quota.principal() + "'",
                quota.produceRate(),
                quota.fetchRate(),
                caller.principal(),
                caller.host()));
    return quota;
  }
}
