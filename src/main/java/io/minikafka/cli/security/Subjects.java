package io.minikafka.cli.security;

import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/** Checks principals that look like certificate subjects. */
final class Subjects {
  private Subjects() {}

  /**
   * Warns of a subject as openssl or keytool print it, which no certificate matches. It is not
   * rewritten, because the two tools order its parts differently.
   */
  static Optional<String> warning(String principal) {
    String name = principal.replaceFirst("^User:", "");
    return !name.matches("(?i).*\\bCN ?=.*") || isRfc2253(name)
        ? Optional.empty()
        : Optional.of(
            "warning: '%s' matches no certificate; write the subject in RFC 2253 form, as in the broker's log of denials (see docs/SECURITY.md)"
                .formatted(name));
  }

  private static boolean isRfc2253(String name) {
    try {
      return new X500Principal(name).getName().equals(name);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
