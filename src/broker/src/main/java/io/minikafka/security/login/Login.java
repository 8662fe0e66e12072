package io.minikafka.security.login;

import io.minikafka.Timers;
import io.minikafka.caller.UserGroups;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated identity, shared by its connections until {@link Users} revokes it. A token's
 * login instead ends when it expires or {@link SigningKeys} withdraws its key. Any thread.
 */
public final class Login {
  final User user;

  /**
   * A keyed hash of the last verified password. Each gRPC call sends the password, and comparing
   * this hash avoids running PBKDF2 every time. It is kept only in memory.
   */
  volatile byte @Nullable [] verified;

  private final UserGroups groups;
  private final Set<Runnable> listeners;
  private final AtomicBoolean revoked;
  private final @Nullable Expiry expiry;

  private record Expiry(Timers timers, long atNanos) {
    long leftNanos() {
      return Math.max(0, atNanos - timers.nanoTime());
    }
  }

  Login(User user) {
    this(user, UserGroups.LOCAL);
  }

  Login(User user, UserGroups groups) {
    this(user, groups, ConcurrentHashMap.newKeySet(), new AtomicBoolean(), null);
  }

  private Login(
      User user,
      UserGroups groups,
      Set<Runnable> listeners,
      AtomicBoolean revoked,
      @Nullable Expiry expiry) {
    this.user = user;
    this.groups = groups;
    this.listeners = listeners;
    this.revoked = revoked;
    this.expiry = expiry;
  }

  /**
   * Returns the login for the user's new credentials or groups. Revoking the result also revokes
   * this login.
   */
  Login with(User changed) {
    return changed.equals(user) ? this : new Login(changed, groups, listeners, revoked, expiry);
  }

  /**
   * Derives a token's login from the login of its signing key. Revoking the key's login also
   * revokes the result.
   */
  Login forToken(String principal, UserGroups groups, long lifetimeMs, Timers timers) {
    long atNanos = timers.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lifetimeMs);
    return new Login(
        new User(principal, List.of()), groups, listeners, revoked, new Expiry(timers, atNanos));
  }

  Login withGroups(UserGroups other) {
    return groups.names().isEmpty() ? this : new Login(user, other, listeners, revoked, expiry);
  }

  /**
   * Returns a login that expires within the given time. Revoking this login also revokes the
   * result.
   */
  Login expiringWithin(long lifetimeMs, Timers timers) {
    long lifetimeNanos = TimeUnit.MILLISECONDS.toNanos(lifetimeMs);
    return expiry != null && expiry.leftNanos() <= lifetimeNanos
        ? this
        : new Login(
            user,
            groups,
            listeners,
            revoked,
            new Expiry(timers, timers.nanoTime() + lifetimeNanos));
  }

  boolean expires() {
    return expiry != null;
  }

  public boolean isExpired() {
    return expiry != null && expiry.leftNanos() == 0;
  }

  /** The time until it expires: at least 1, or 0 for never. */
  long lifetimeMs() {
    return expiry == null ? 0 : Math.max(1, TimeUnit.NANOSECONDS.toMillis(expiry.leftNanos()));
  }

  /** Calls the listener on the timer thread at expiry. Run the result to unsubscribe. */
  public Runnable whenExpired(Runnable listener) {
    return expiry == null ? () -> {} : expiry.timers.after(expiry.leftNanos(), listener)::cancel;
  }

  /** The error for a login that is revoked or expired. */
  public String whyEnded() {
    boolean isToken = expires() && user.credentials().isEmpty();
    if (!isToken) {
      return "The user was deleted or its password was changed";
    }
    return isRevoked() ? "The issuer has withdrawn the token's key" : "The token has expired";
  }

  public String principal() {
    return user.name();
  }

  public UserGroups groups() {
    return groups;
  }

  public boolean isRevoked() {
    return revoked.get();
  }

  /**
   * Calls the listener once when the login is revoked, or at once if it already is. Run the result
   * to unsubscribe.
   */
  public Runnable whenRevoked(Runnable listener) {
    listeners.add(listener);
    if (isRevoked()) {
      notifyOnce(listener);
    }
    return () -> listeners.remove(listener);
  }

  void revoke() {
    revoked.set(true);
  }

  void notifyListeners() {
    listeners.forEach(this::notifyOnce);
  }

  private void notifyOnce(Runnable listener) {
    if (listeners.remove(listener)) {
      listener.run();
    }
  }
}
