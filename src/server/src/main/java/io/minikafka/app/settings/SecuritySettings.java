package io.minikafka.app.settings;

import io.minikafka.security.AclMode;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Authentication and authorization, {@code minikafka.security.*}. */
public interface SecuritySettings {
  /**
   * Whether every client must authenticate and ACLs are enforced. Health checks and metrics stay
   * open.
   */
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean enabled();

  /** {@code permissive} opens resources that have no ACL. {@code off} only authenticates. */
  @WithDefault("strict")
  AclMode aclMode();

  /** File with the password of the superuser {@code admin}. Reloaded when it changes. */
  @WithDefault("")
  Optional<String> adminPasswordFile();

  /** Further superusers, separated by semicolons: {@code ops;CN=deploy,O=Example}. */
  @WithDefault("")
  Optional<String> superUsers();

  /**
   * Whether the principal of a client certificate is its common name instead of its whole subject.
   */
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean useCommonName();

  /** How long a data port connection may stay unauthenticated. */
  @WithDefault("10000")
  @Range(min = 100, max = 600_000)
  long authenticationTimeoutMs();

  /**
   * Time after which a SASL connection must [authenticate
   * again](../operate/security.md#re-authentication). 0 limits only connections with a token, to
   * its expiry.
   */
  @WithDefault("0")
  @Range(min = 1, max = 365 * Range.DAY_MS, or = 0)
  long maxReauthMs();

  /** URL of the token issuer's keys: https, http or file. Redirects are followed. */
  @WithDefault("")
  Optional<String> oauthJwksUrl();

  /**
   * File with a bearer token for {@code minikafka.security.oauth-jwks-url}, such as a Kubernetes
   * service account's. It is read for each download.
   */
  @WithDefault("")
  Optional<String> oauthJwksTokenFile();

  /** Required {@code iss} claim. */
  @WithDefault("")
  Optional<String> oauthIssuer();

  /** Accepted audiences of a token, comma-separated. */
  @WithDefault("")
  Optional<String> oauthAudience();

  /** Claim that names the audience. Amazon Cognito's access tokens need {@code client_id}. */
  @WithDefault("aud")
  String oauthAudienceClaim();

  /**
   * Whether tokens are accepted with any audience or none, so also those issued for other services.
   * Replaces {@code minikafka.security.oauth-audience}.
   */
  @WithDefault("false")
  @WithConverter(TrueOrFalse.class)
  boolean oauthAllowUnverifiedAudience();

  /** Claim that names the principal. */
  @WithDefault("sub")
  String oauthPrincipalClaim();

  /** PEM file with the issuer's private CA. */
  @WithDefault("")
  Optional<String> oauthCaFile();

  /** Tolerance for {@code exp} and {@code nbf}. */
  @WithDefault("30000")
  @Range(min = 0, max = 600_000)
  long oauthClockSkewMs();

  /** Interval between key downloads. */
  @WithDefault("300000")
  @Range(min = 1_000, max = 86_400_000)
  long oauthRefreshMs();
}
