package io.minikafka.console.sso;

import com.nimbusds.oauth2.sdk.token.RefreshToken;
import io.minikafka.caller.UserGroups;
import io.minikafka.frontend.grpc.local.Identity;
import java.time.Duration;
import java.util.Optional;

/**
 * A person whom the provider has authenticated.
 *
 * @param name the value of the configured claim
 * @param lifetime the time until the ID token expires
 */
public record Account(
    String subject,
    String name,
    Identity.Profile profile,
    UserGroups groups,
    Duration lifetime,
    Optional<RefreshToken> refreshToken) {
  Account withRefreshToken(RefreshToken token) {
    return new Account(subject, name, profile, groups, lifetime, Optional.of(token));
  }

  /** An estimate of the heap that its groups and its token take. */
  public int bytes() {
    return groups.names().stream().mapToInt(group -> 64 + group.length()).sum()
        + refreshToken.map(token -> token.getValue().length()).orElse(0);
  }

  /** Leaves out the token. */
  @Override
  public String toString() {
    return name;
  }
}
