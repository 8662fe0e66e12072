package io.minikafka.app.settings;

import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** The web console, {@code minikafka.console.*}. */
public interface ConsoleSettings {
  /** Whether the HTTP port serves the [console](../operate/console.md). */
  @Shared
  @WithDefault("true")
  @WithConverter(TrueOrFalse.class)
  boolean enabled();

  /** Whether the console refuses all changes. */
  @Shared
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean readOnly();

  /**
   * Further [host names](../operate/console.md#host-names) of the HTTP port, separated by commas,
   * or {@code *}.
   */
  @Local
  @WithDefault("")
  Optional<String> allowedHosts();

  /** How long a login lasts. */
  @Local
  @WithDefault("28800000")
  @Range(min = 1000, max = 30 * Range.DAY_MS)
  long sessionTimeoutMs();

  /** URL of the OpenID Connect provider for [single sign-on](../operate/single-sign-on.md). */
  @Shared
  @WithDefault("")
  Optional<String> ssoIssuer();

  /** The console's client ID at the provider. */
  @Shared
  @WithDefault("")
  Optional<String> ssoClientId();

  /** File with the client's secret. It is read for each login. */
  @Shared
  @WithDefault("")
  Optional<String> ssoClientSecretFile();

  /**
   * Claim that names the principal, after the prefix {@code sso:}. An {@code email} must be
   * verified.
   */
  @Shared
  @WithDefault("sub")
  String ssoUserClaim();

  /**
   * Scopes to request besides {@code openid}, separated by spaces. By default {@code profile},
   * {@code email} and, if the provider lists it, {@code groups}.
   */
  @Shared
  @WithDefault("")
  Optional<String> ssoScopes();

  /** PEM file with the provider's private CA. */
  @Local
  @WithDefault("")
  Optional<String> ssoCaFile();
}
