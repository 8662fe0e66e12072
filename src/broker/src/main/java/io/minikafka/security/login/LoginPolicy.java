package io.minikafka.security.login;

import java.util.Set;
import java.util.function.Predicate;

/**
 * How the clients of one listener get their principal while security is enabled.
 *
 * @param anonymous whether a client that does not authenticate is served, as {@link User#ANONYMOUS}
 * @param certificates whether a verified client certificate authenticates
 * @param mechanisms selects which of the broker's SASL mechanisms the listener offers
 * @param excludedUsers the users whose passwords are valid only on other listeners
 */
public record LoginPolicy(
    boolean anonymous,
    boolean certificates,
    Predicate<String> mechanisms,
    Set<String> excludedUsers) {
  /** Every client authenticates, by any means. */
  public static final LoginPolicy ANY_CREDENTIALS =
      new LoginPolicy(false, true, _ -> true, Set.of());

  /** For a listener without SASL. */
  public static LoginPolicy withoutSasl(boolean certificateRequired) {
    return new LoginPolicy(!certificateRequired, true, _ -> false, Set.of());
  }
}
