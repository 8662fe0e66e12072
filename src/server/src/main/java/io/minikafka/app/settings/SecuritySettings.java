package io.minikafka.app.settings;

import io.minikafka.security.AclMode;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Authentication and authorization, {@code minikafka.security.*}. */
public interface SecuritySettings {
  String ENABLED = "minikafka.security.enabled";

  /**
   * Whether every client must authenticate and ACLs are enforced. Health checks and metrics stay
   * open. Data that has served with security needs an explicit value.
   */
  @Shared
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean enabled();

  /** {@code permissive} opens resources that have no ACL. {@code off} only authenticates. */
  @Shared
  @WithDefault("strict")
  AclMode aclMode();

  /** File with the password of the superuser {@code admin}. Reloaded when it changes. */
  @Shared
  @WithDefault("")
  Optional<String> adminPasswordFile();

  /** Further superusers, separated by semicolons: {@code ops;CN=deploy,O=Example}. */
  @Shared
  @WithDefault("")
  Optional<String> superUsers();

  /**
   * Whether the principal of a client certificate is its common name instead of its whole subject.
   */
  @Shared
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean useCommonName();

  /** How long a data port connection may stay unauthenticated. */
  @Local
  @WithDefault("10000")
  @Range(min = 100, max = 600_000)
  long authenticationTimeoutMs();

  /**
   * Time after which a SASL connection must [authenticate again](security.md#re-authentication). 0
   * limits only connections with a token, to its expiry.
   */
  @Local
  @WithDefault("0")
  @Range(min = 1, max = 365 * Range.DAY_MS, or = 0)
  long maxReauthMs();

  /** URL of the token issuer's keys: https, http or file. Redirects are followed. */
  @Shared
  @WithDefault("")
  Optional<String> oauthJwksUrl();

  /**
   * File with a bearer token for {@code minikafka.security.oauth-jwks-url}, such as a Kubernetes
   * service account's. It is read for each download.
   */
  @Local
  @WithDefault("")
  Optional<String> oauthJwksTokenFile();

  /** Required {@code iss} claim. */
  @Shared
  @WithDefault("")
  Optional<String> oauthIssuer();

  /** Accepted audiences of a token, comma-separated. */
  @Shared
  @WithDefault("")
  Optional<String> oauthAudience();

  /** Claim that names the audience. Amazon Cognito's access tokens need {@code client_id}. */
  @Shared
  @WithDefault("aud")
  String oauthAudienceClaim();

  /**
   * Whether tokens are accepted with any audience or none, so also those issued for other services.
   * Replaces {@code minikafka.security.oauth-audience}.
   */
  @Shared
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean oauthAllowUnverifiedAudience();

  /** Claim that names the principal. */
  @Shared
  @WithDefault("sub")
  String oauthPrincipalClaim();

  /** Claim that lists the principal's groups. Dots select a nested claim. */
  @Shared
  @WithDefault("groups")
  String oauthGroupsClaim();

  /**
   * Whether a bearer token without the groups claim is in no group. Otherwise the denies of all
   * groups apply to it. Set it only if no client can drop the claim by leaving out a scope.
   */
  @Shared
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean oauthAllowMissingGroupsClaim();

  /** PEM file with the issuer's private CA. */
  @Local
  @WithDefault("")
  Optional<String> oauthCaFile();

  /** Tolerance for {@code exp} and {@code nbf}. */
  @Local
  @WithDefault("30000")
  @Range(min = 0, max = 600_000)
  long oauthClockSkewMs();

  /** Interval between key downloads. */
  @Local
  @WithDefault("300000")
  @Range(min = 1_000, max = 86_400_000)
  long oauthRefreshMs();
}
