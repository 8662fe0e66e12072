package io.minikafka.security;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated identity, shared by its connections until {@link Users} revokes it. Any thread.
 */
public final class Login {
  public static final String REVOKED = "The user was deleted or its password was changed";

  final User user;

  /**
   * A keyed hash of the last verified password, so that not every gRPC call pays for PBKDF2. Never
   * stored.
   */
  volatile byte @Nullable [] verified;

  private final Set<Runnable> listeners;
  private final AtomicBoolean revoked;

  Login(User user) {
    this(user, ConcurrentHashMap.newKeySet(), new AtomicBoolean());
  }

  private Login(User user, Set<Runnable> listeners, AtomicBoolean revoked) {
    this.user = user;
    this.listeners = listeners;
    this.revoked = revoked;
  }

  /** The login for the user's new credentials. Revoking it also revokes this one. */
  Login with(User changed) {
    return changed.equals(user) ? this : new Login(changed, listeners, revoked);
  }

  public String principal() {
    return user.name();
  }

  public boolean isRevoked() {
    return revoked.get();
  }

  /** Calls the listener once after revocation, even a past one. Run the result to unsubscribe. */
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
