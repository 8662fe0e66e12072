package io.minikafka.app.settings;

import io.minikafka.security.login.GroupsClaim;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the settings for bearer tokens. */
public final class OAuthRules {
  private OAuthRules() {}

  public static Set<String> audiences(SecuritySettings settings) {
    return Arrays.stream(settings.oauthAudience().orElse("").split(","))
        .map(String::strip)
        .filter(audience -> !audience.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  public static GroupsClaim groupsClaim(SecuritySettings settings) {
    return new GroupsClaim(settings.oauthGroupsClaim(), settings.oauthAllowMissingGroupsClaim());
  }

  /** At most one line. */
  public static List<String> violations(SecuritySettings settings) {
    if (settings.oauthJwksUrl().isEmpty()
        && settings.oauthIssuer().isEmpty()
        && settings.oauthAudience().isEmpty()
        && settings.oauthCaFile().isEmpty()
        && settings.oauthJwksTokenFile().isEmpty()) {
      return List.of();
    }
    List<String> missing = new ArrayList<>();
    if (!settings.enabled()) {
      missing.add("minikafka.security.enabled=true");
    }
    if (settings.oauthJwksUrl().isEmpty()) {
      missing.add("minikafka.security.oauth-jwks-url");
    }
    if (settings.oauthIssuer().isEmpty()) {
      missing.add("minikafka.security.oauth-issuer");
    }
    if (audiences(settings).isEmpty() && !settings.oauthAllowUnverifiedAudience()) {
      missing.add("minikafka.security.oauth-audience");
    }
    if (!missing.isEmpty()) {
      return List.of("OAuth also needs " + String.join(" and ", missing));
    }
    if (!audiences(settings).isEmpty() && settings.oauthAllowUnverifiedAudience()) {
      return List.of(
          "set either minikafka.security.oauth-audience or minikafka.security.oauth-allow-unverified-audience, not both");
    }
    // The value is not quoted, because it may contain a password.
    return isSupported(settings.oauthJwksUrl().orElseThrow())
        ? List.of()
        : List.of(
            "minikafka.security.oauth-jwks-url must be an https://, http:// or file:/// URL without a user name");
  }

  private static boolean isSupported(String text) {
    try {
      URI url = new URI(text);
      return switch (String.valueOf(url.getScheme())) {
        case "https", "http" -> url.getHost() != null && url.getUserInfo() == null;
        case "file" -> !url.isOpaque() && url.getAuthority() == null;
        default -> false;
      };
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
