package io.minikafka.security;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated identity, shared by its connections. Any change to the user revokes it. Any
 * thread.
 */
public final class Login {
  public static final String REVOKED = "The user was deleted or its password was changed";

  final User user;

  /**
   * A keyed hash of the last verified password, so that not every gRPC call pays for PBKDF2. Never
   * stored.
   */
  volatile byte @Nullable [] verified;

  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private volatile boolean revoked;

  Login(User user) {
    this.user = user;
  }

  public String principal() {
    return user.name();
  }

  public boolean isRevoked() {
    return revoked;
  }

  /** Calls the listener once after revocation, even a past one. Run the result to unsubscribe. */
  public Runnable whenRevoked(Runnable listener) {
    listeners.add(listener);
    if (revoked) {
      notifyOnce(listener);
    }
    return () -> listeners.remove(listener);
  }

  void revoke() {
    revoked = true;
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
