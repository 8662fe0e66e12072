package io.minikafka.frontend.grpc.local;

import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.security.login.Login;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A caller whom {@link LocalChannels} has authenticated. It holds no password. Any thread. */
public final class Identity {
  /** Everyone, if security is disabled. */
  static final Identity ANONYMOUS = new Identity(null);

  final @Nullable Login login;
  private final Profile profile;

  /** What the identity provider calls a person; each may be empty. It decides no access. */
  public record Profile(String name, String email) {}

  Identity(@Nullable Login login) {
    this(login, new Profile("", ""));
  }

  Identity(@Nullable Login login, Profile profile) {
    this.login = login;
    this.profile = profile;
  }

  public Profile profile() {
    return profile;
  }

  public String name() {
    return login == null ? Caller.ANONYMOUS : login.principal();
  }

  public UserGroups groups() {
    return login == null ? UserGroups.LOCAL : login.groups();
  }

  public boolean isAnonymous() {
    return login == null;
  }

  /** Present once the user is deleted or the password is changed. */
  public Optional<String> whyRevoked() {
    return Optional.ofNullable(login).filter(Login::isRevoked).map(ended -> ended.whyEnded() + ".");
  }
}
