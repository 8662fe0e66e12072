package io.minikafka.console.sso;

import static com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod.CLIENT_SECRET_BASIC;
import static com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod.CLIENT_SECRET_POST;
import static io.minikafka.console.sso.ProviderHttp.unavailable;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderConfigurationRequest;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.app.security.SsoConfig;
import io.minikafka.frontend.grpc.local.Identity;
import io.minikafka.security.login.GroupsClaim;
import io.minikafka.text.PasswordFile;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the authorization code flow with PKCE against one provider. Thread-safe.
 *
 * <p>Each login downloads the provider's keys and reads the secret's file, so both can rotate. The
 * library's parse errors may quote a token, so their messages are dropped for token responses.
 */
public final class OpenIdClient {
  /** The reason in the details of an UNAVAILABLE error from this client. */
  public static final String PROVIDER_UNAVAILABLE = "PROVIDER_UNAVAILABLE";

  private static final Duration METADATA_LIFETIME = Duration.ofMinutes(1);

  private final SsoConfig config;
  private final Duration timeout;
  private final Issuer issuer;
  private final ClientID clientId;
  private volatile @Nullable Discovery discovery;

  private record Discovery(OIDCProviderMetadata metadata, long atNanos) {}

  /**
   * Does not contact the provider.
   *
   * @param timeout for all requests of one call
   */
  public OpenIdClient(SsoConfig config, Duration timeout) {
    this.config = config;
    this.timeout = timeout;
    issuer = new Issuer(config.issuer());
    clientId = new ClientID(config.clientId());
  }

  /** The provider's page for this login. */
  public URI authorizationUrl(PendingLogin login) {
    OIDCProviderMetadata provider = cachedMetadata().orElseGet(this::discover);
    return new AuthenticationRequest.Builder(
            ResponseType.CODE, scope(provider), clientId, login.redirectUri())
        .endpointURI(ProviderHttp.requireSecure(provider.getAuthorizationEndpointURI()))
        .state(login.state())
        .nonce(login.nonce())
        .codeChallenge(login.verifier(), CodeChallengeMethod.S256)
        .build()
        .toURI();
  }

  /** Some providers send groups only for the scope {@code groups}, and others reject that scope. */
  private Scope scope(OIDCProviderMetadata provider) {
    Scope scope = Scope.parse("openid " + config.scopes().orElse("profile email"));
    Scope offered = provider.getScopes();
    if (config.scopes().isEmpty() && offered != null && offered.contains("groups")) {
      scope.add("groups");
    }
    return scope;
  }

  /**
   * Redeems the provider's response, whose state the caller has matched with {@code login}.
   *
   * @param query of the request to the redirect URI
   */
  public Account complete(PendingLogin login, Map<String, String> query) {
    try (var http = new ProviderHttp(config, timeout)) {
      OIDCProviderMetadata provider = cachedMetadata().orElseGet(() -> discover(http));
      var grant =
          new AuthorizationCodeGrant(
              code(provider, login, query), login.redirectUri(), login.verifier());
      return account(http, provider, redeem(http, provider, grant), login.nonce());
    }
  }

  /**
   * Reads an account again, with its refresh token. UNAUTHENTICATED is a final refusal.
   *
   * @param keep gets the old account with the next refresh token, because the provider may have
   *     revoked the old one even if this call then fails
   */
  public Account renew(Account old, Consumer<Account> keep) {
    try (var http = new ProviderHttp(config, timeout)) {
      OIDCProviderMetadata provider = cachedMetadata().orElseGet(() -> discover(http));
      RefreshToken used = old.refreshToken().orElseThrow();
      OIDCTokens tokens = redeem(http, provider, new RefreshTokenGrant(used));
      RefreshToken next = Objects.requireNonNullElse(tokens.getRefreshToken(), used);
      keep.accept(old.withRefreshToken(next));
      Account renewed = account(http, provider, tokens, null).withRefreshToken(next);
      if (!renewed.subject().equals(old.subject()) || !renewed.name().equals(old.name())) {
        throw refused("the renewed ID token names another user");
      }
      return renewed;
    }
  }

  private Account account(
      ProviderHttp http, OIDCProviderMetadata provider, OIDCTokens tokens, @Nullable Nonce nonce) {
    IDTokenClaimsSet idToken = validate(keys(http, provider), tokens, nonce);
    Map<String, Object> claims = idToken.toJSONObject();
    // Never optional: a person can remove the scope for groups from the provider's URL.
    var groups = new GroupsClaim(config.groupsClaim(), false);
    // The specification lets a provider leave all claims but the subject out of the ID token.
    Map<String, Object> userInfo =
        (name(claims).isEmpty() || groups.isMissing(claims))
                && provider.getUserInfoEndpointURI() != null
            ? userInfo(http, provider, tokens, claims.get("sub"))
            : Map.of();
    var lifetime = Duration.between(Instant.now(), idToken.getExpirationTime().toInstant());
    if (!lifetime.isPositive()) {
      throw refused("the ID token has expired; check the clocks");
    }
    return new Account(
        idToken.getSubject().getValue(),
        name(claims).or(() -> name(userInfo)).orElseThrow(this::noName),
        new Identity.Profile(
            firstText(claims.get("name"), userInfo.get("name"), claims.get("preferred_username")),
            firstText(claims.get("email"), userInfo.get("email"))),
        groups.read(groups.isMissing(claims) ? userInfo : claims),
        lifetime,
        Optional.ofNullable(tokens.getRefreshToken()));
  }

  /** People choose these values, so their length is limited. */
  private static String firstText(@Nullable Object... values) {
    for (Object value : values) {
      if (value instanceof String text && !text.isBlank()) {
        return "%.255s".formatted(text);
      }
    }
    return "";
  }

  private Optional<OIDCProviderMetadata> cachedMetadata() {
    return Optional.ofNullable(discovery)
        .filter(last -> System.nanoTime() - last.atNanos < METADATA_LIFETIME.toNanos())
        .map(Discovery::metadata);
  }

  private OIDCProviderMetadata discover() {
    try (var http = new ProviderHttp(config, timeout)) {
      return discover(http);
    }
  }

  private OIDCProviderMetadata discover(ProviderHttp http) {
    HTTPRequest request = new OIDCProviderConfigurationRequest(issuer).toHTTPRequest();
    OIDCProviderMetadata provider;
    try {
      HTTPResponse response = http.send(request);
      response.ensureStatusCode(HTTPResponse.SC_OK);
      provider = OIDCProviderMetadata.parse(response.getBodyAsJSONObject());
      if (provider.getAuthorizationEndpointURI() == null
          || provider.getTokenEndpointURI() == null) {
        throw new ParseException("the provider does not offer the authorization code flow");
      }
    } catch (ParseException e) {
      throw unavailable(
          "cannot use %s: %s; check minikafka.console.sso-issuer"
              .formatted(request.getURI(), e.getMessage()));
    }
    if (!provider.getIssuer().equals(issuer)) {
      throw unavailable(
          "minikafka.console.sso-issuer is %s, but the provider calls itself %s"
              .formatted(issuer, provider.getIssuer()));
    }
    discovery = new Discovery(provider, System.nanoTime());
    return provider;
  }

  private AuthorizationCode code(
      OIDCProviderMetadata provider, PendingLogin login, Map<String, String> query) {
    Map<String, List<String>> parameters = new HashMap<>();
    for (String name : List.of("code", "iss", "error", "error_description")) {
      Optional.ofNullable(query.get(name)).ifPresent(one -> parameters.put(name, List.of(one)));
    }
    AuthorizationResponse response;
    try {
      response = AuthorizationResponse.parse(login.redirectUri(), parameters);
    } catch (ParseException | IllegalArgumentException e) {
      throw refused("the provider's response is malformed");
    }
    if (!response.indicatesSuccess()) {
      ErrorObject error = response.toErrorResponse().getErrorObject();
      String text = error.getCode() + " " + Objects.requireNonNullElse(error.getDescription(), "");
      throw refused("the provider responded with %.300s".formatted(text.strip()));
    }
    // RFC 9207: the code of another provider must not be sent to this one.
    if ((response.getIssuer() != null || provider.supportsAuthorizationResponseIssuerParam())
        && !issuer.equals(response.getIssuer())) {
      throw refused("the response is from another issuer than minikafka.console.sso-issuer");
    }
    return Optional.ofNullable(response.toSuccessResponse().getAuthorizationCode())
        .orElseThrow(() -> refused("the provider's response has no code"));
  }

  private OIDCTokens redeem(
      ProviderHttp http, OIDCProviderMetadata provider, AuthorizationGrant grant) {
    var request =
        new TokenRequest.Builder(provider.getTokenEndpointURI(), credentials(provider), grant);
    TokenResponse response;
    try {
      response = OIDCTokenResponseParser.parse(http.send(request.build().toHTTPRequest()));
    } catch (ParseException e) {
      throw unavailable("the provider's token response is malformed");
    }
    if (!response.indicatesSuccess()) {
      // Its description may quote the request, and so the secret.
      ErrorObject error = response.toErrorResponse().getErrorObject();
      int status = error.getHTTPStatusCode();
      if (error.getCode() == null || status == 429 || status >= 500) {
        throw unavailable("the token request got the HTTP status " + status);
      }
      throw switch (error.getCode()) {
        case "invalid_client", "unauthorized_client" ->
            unavailable(
                "the provider rejects minikafka.console.sso-client-id or sso-client-secret-file");
        default ->
            refused(
                "the provider %s (%.50s)"
                    .formatted(
                        grant instanceof RefreshTokenGrant
                            ? "did not renew the session"
                            : "rejected the code",
                        error.getCode()));
      };
    }
    if (!(response.toSuccessResponse().getTokens() instanceof OIDCTokens tokens)
        || tokens.getIDToken() == null) {
      throw refused("the provider sent no ID token");
    }
    return tokens;
  }

  private ClientAuthentication credentials(OIDCProviderMetadata provider) {
    Secret secret;
    try {
      secret = new Secret(PasswordFile.read(config.secretFile()));
    } catch (IOException e) {
      throw unavailable("minikafka.console.sso-client-secret-file: " + e.getMessage());
    }
    var methods = provider.getTokenEndpointAuthMethods();
    return methods != null
            && methods.contains(CLIENT_SECRET_POST)
            && !methods.contains(CLIENT_SECRET_BASIC)
        ? new ClientSecretPost(clientId, secret)
        : new ClientSecretBasic(clientId, secret);
  }

  private static JWKSet keys(ProviderHttp http, OIDCProviderMetadata provider) {
    URI url = ProviderHttp.requireSecure(provider.getJWKSetURI());
    try {
      HTTPResponse response = http.send(new HTTPRequest(HTTPRequest.Method.GET, url));
      response.ensureStatusCode(HTTPResponse.SC_OK);
      return JWKSet.parse(response.getBody());
    } catch (ParseException | java.text.ParseException e) {
      throw unavailable("cannot use the keys at %s: %s".formatted(url, e.getMessage()));
    }
  }

  /** Checks the signature, issuer, audience, times and, unless it is null, the nonce. */
  private IDTokenClaimsSet validate(JWKSet keys, OIDCTokens tokens, @Nullable Nonce nonce) {
    Set<JWSAlgorithm> asymmetric = new HashSet<>(JWSAlgorithm.Family.RSA);
    asymmetric.addAll(JWSAlgorithm.Family.EC);
    var selector = new JWSVerificationKeySelector<>(asymmetric, new ImmutableJWKSet<>(keys));
    try {
      return new IDTokenValidator(issuer, clientId, selector, null)
          .validate(tokens.getIDToken(), nonce);
    } catch (BadJOSEException | JOSEException e) {
      throw refused("the ID token is invalid: " + e.getMessage());
    }
  }

  private static Map<String, Object> userInfo(
      ProviderHttp http,
      OIDCProviderMetadata provider,
      OIDCTokens tokens,
      @Nullable Object subject) {
    URI url = ProviderHttp.requireSecure(provider.getUserInfoEndpointURI());
    HTTPResponse response =
        http.send(new UserInfoRequest(url, tokens.getAccessToken()).toHTTPRequest());
    Map<String, Object> claims;
    try {
      response.ensureStatusCode(HTTPResponse.SC_OK);
      claims = response.getBodyAsJSONObject();
    } catch (ParseException e) {
      throw unavailable(
          "%s sent no claims as JSON (HTTP status %d)".formatted(url, response.getStatusCode()));
    }
    if (!Objects.equals(subject, claims.get("sub"))) {
      throw refused("the provider's user info is for another subject than the ID token");
    }
    return claims;
  }

  /** At many providers, anyone can enter another person's address. Cognito's flag is a string. */
  private Optional<String> name(Map<String, Object> claims) {
    boolean trusted = !usesEmail() || String.valueOf(claims.get("email_verified")).equals("true");
    return trusted && claims.get(config.userClaim()) instanceof String name
        ? Optional.of(name)
        : Optional.empty();
  }

  private boolean usesEmail() {
    return config.userClaim().equals("email");
  }

  private StatusRuntimeException noName() {
    return refused(
        "the provider sent no %s; see minikafka.console.sso-user-claim"
            .formatted(
                usesEmail() ? "verified email address" : "claim '" + config.userClaim() + "'"));
  }

  public static StatusRuntimeException refused(String why) {
    return Status.UNAUTHENTICATED
        .withDescription("Single sign-on failed: " + why)
        .asRuntimeException();
  }
}
