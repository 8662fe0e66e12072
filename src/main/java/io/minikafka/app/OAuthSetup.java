package io.minikafka.app;

import io.minikafka.app.settings.OAuthRules;
import io.minikafka.app.settings.SecuritySettings;
import io.minikafka.security.BearerTokens;
import io.minikafka.security.Security;
import io.minikafka.security.SigningKeys;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** Builds the verifier of bearer tokens from settings that {@link OAuthRules} has accepted. */
final class OAuthSetup {
  private static final Duration DOWNLOAD_TIMEOUT = Duration.ofSeconds(10);

  private OAuthSetup() {}

  /** Reads the files that the settings name, and refuses one that cannot be used. */
  static void check(SecuritySettings settings) {
    Optional<Path> caFile = settings.oauthCaFile().map(Path::of);
    try {
      if (caFile.isPresent()) {
        JwksDownload.trusting(caFile.get());
      }
    } catch (IOException e) {
      throw new StartRefused("minikafka.security.oauth-ca-file: " + e.getMessage(), e);
    }
  }

  /** Does not wait for the issuer. */
  static BearerTokens start(SecuritySettings settings, Security.Surroundings surroundings) {
    check(settings);
    URI url = URI.create(settings.oauthJwksUrl().orElseThrow());
    Optional<Path> caFile = settings.oauthCaFile().map(Path::of);
    if (url.getScheme().equals("http")) {
      System.getLogger(OAuthSetup.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "minikafka.security.oauth-jwks-url is not HTTPS: anyone who can alter that traffic can forge tokens");
    }
    var download = new JwksDownload(url, caFile, DOWNLOAD_TIMEOUT);
    var keys =
        new SigningKeys(
            new SigningKeys.Source(url.toString(), settings.oauthRefreshMs(), download::start),
            surroundings);
    keys.start();
    var options =
        new BearerTokens.Options(
            settings.oauthIssuer().orElseThrow(),
            OAuthRules.audiences(settings),
            settings.oauthPrincipalClaim(),
            settings.oauthClockSkewMs());
    return new BearerTokens(options, keys, InstantSource.system(), surroundings.timers());
  }
}
