package io.minikafka.app.security;

import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.OAuthRules;
import io.minikafka.app.settings.SecuritySettings;
import io.minikafka.app.tls.PrivateCa;
import io.minikafka.security.login.BearerTokens;
import io.minikafka.security.login.SigningKeys;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.text.BearerToken;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** Builds the verifier of bearer tokens from settings that {@link OAuthRules} has accepted. */
final class OAuthSetup {
  private static final System.Logger LOG = System.getLogger(OAuthSetup.class.getName());
  private static final Duration DOWNLOAD_TIMEOUT = Duration.ofSeconds(10);

  private OAuthSetup() {}

  /** Reads the files that the settings name, and refuses one that cannot be used. */
  static void check(SecuritySettings settings) {
    Optional<Path> caFile = settings.oauthCaFile().map(Path::of);
    try {
      if (caFile.isPresent()) {
        PrivateCa.trusting(caFile.get());
      }
    } catch (IOException e) {
      throw new StartRefused("minikafka.security.oauth-ca-file: " + e.getMessage(), e);
    }
    try {
      if (settings.oauthJwksTokenFile().isPresent()) {
        BearerToken.read(Path.of(settings.oauthJwksTokenFile().get()));
      }
    } catch (IOException e) {
      throw new StartRefused("minikafka.security.oauth-jwks-token-file: " + e.getMessage(), e);
    }
  }

  /** Does not wait for the issuer. */
  static BearerTokens start(SecuritySettings settings, SecurityDependencies dependencies) {
    check(settings);
    URI url = URI.create(settings.oauthJwksUrl().orElseThrow());
    Optional<Path> caFile = settings.oauthCaFile().map(Path::of);
    Optional<Path> tokenFile = settings.oauthJwksTokenFile().map(Path::of);
    if (url.getScheme().equals("http")) {
      LOG.log(
          Level.WARNING,
          "minikafka.security.oauth-jwks-url is not HTTPS: anyone who can alter that traffic can forge tokens"
              + (tokenFile.isPresent() ? " and read the broker's own token" : ""));
    }
    if (settings.oauthAllowUnverifiedAudience()) {
      LOG.log(
          Level.WARNING,
          "minikafka.security.oauth-allow-unverified-audience is set: tokens issued for other services are accepted");
    }
    var download = new JwksDownload(url, caFile, tokenFile, DOWNLOAD_TIMEOUT);
    var keys =
        new SigningKeys(
            new SigningKeys.Source(url.toString(), settings.oauthRefreshMs(), download::start),
            dependencies);
    keys.start();
    var options =
        new BearerTokens.Options(
            settings.oauthIssuer().orElseThrow(),
            OAuthRules.audiences(settings),
            settings.oauthAudienceClaim(),
            settings.oauthPrincipalClaim(),
            OAuthRules.groupsClaim(settings),
            settings.oauthClockSkewMs(),
            BearerTokens.maxChars(Runtime.getRuntime().maxMemory()));
    return new BearerTokens(options, keys, InstantSource.system(), dependencies.timers());
  }
}
