package io.minikafka.app;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.SecuritySettings;
import io.minikafka.security.Security;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/** Builds the broker's {@link Security} from its settings, at startup. */
final class SecuritySetup {
  private SecuritySetup() {}

  static Security load(BrokerSettings settings, Security.Surroundings surroundings) {
    if (settings.security().enabled()) {
      throw new StartRefused("minikafka.security.enabled is not supported by this build");
    }
    try {
      return new Security(options(settings.security()), surroundings);
    } catch (UncheckedIOException e) {
      throw new StartRefused(String.valueOf(e.getMessage()), e);
    }
  }

  private static Security.Options options(SecuritySettings settings) {
    Set<String> superUsers =
        Arrays.stream(settings.superUsers().orElse("").split(";"))
            .map(name -> name.strip().replaceFirst("^User:", ""))
            .filter(name -> !name.isEmpty())
            .collect(Collectors.toUnmodifiableSet());
    return new Security.Options(
        settings.enabled(),
        superUsers,
        settings.useCommonName(),
        settings.authenticationTimeoutMs());
  }
}
