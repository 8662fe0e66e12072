package io.minikafka.bucket.gcs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.ComputeEngineCredentials;
import com.google.auth.oauth2.GoogleCredentials;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.http.Credential;
import io.minikafka.bucket.http.Credentials.Source;
import io.minikafka.bucket.http.Environment;
import io.minikafka.bucket.http.HttpTransport;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.text.Printable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Google's application default credentials. This class chooses the source, in Google's order, and
 * Google's library gets the tokens. The library's own choice is not used, because it lasts for the
 * life of the process: it would miss a new key, and a metadata server that starts late, as GKE's
 * does.
 */
final class DefaultCredentials {
  private static final String KEY_FILE = "GOOGLE_APPLICATION_CREDENTIALS";
  private static final String METADATA_HOST = "GCE_METADATA_HOST";
  private static final String NO_METADATA = "NO_GCE_CHECK";
  private static final String SCOPE = "https://www.googleapis.com/auth/devstorage.read_write";

  private DefaultCredentials() {}

  /** Checks the source without a request. */
  static Source<Token> find(Environment settings, HttpTransport http) {
    Optional<String> named = settings.variable(KEY_FILE);
    if (named.isEmpty()) {
      return gcloudLogin(settings)
          .map(file -> fromFile("gcloud's login", file, http))
          .orElseGet(() -> fromMetadataServer(settings, http));
    }
    // The error for a missing file would quote a key, whether as JSON or in Base64.
    if (named.get().matches("(?s).*[{\\n].*|[\\w+/=]{200,}")) {
      throw new IllegalArgumentException(KEY_FILE + " must be the path of a file, not its content");
    }
    return fromFile(KEY_FILE, settings.file(KEY_FILE).orElseThrow(), http);
  }

  private static Optional<Path> gcloudLogin(Environment settings) {
    return settings
        .file("CLOUDSDK_CONFIG")
        .or(() -> settings.file("HOME").map(home -> home.resolve(".config/gcloud")))
        .map(directory -> directory.resolve("application_default_credentials.json"))
        .filter(Files::exists);
  }

  /** Reads the file again for each token. */
  private static Source<Token> fromFile(String origin, Path file, HttpTransport http) {
    TokenTransport transport = new TokenTransport(http, null);
    var _ = parse(origin, file, transport);
    return () -> token(parse(origin, file, transport), origin);
  }

  private static GoogleCredentials parse(String origin, Path file, TokenTransport transport) {
    byte[] json = Environment.read(origin, file).getBytes(UTF_8);
    try {
      return GoogleCredentials.fromStream(new ByteArrayInputStream(json), () -> transport)
          .createScoped(SCOPE);
    } catch (IOException | RuntimeException mayQuoteTheKey) {
      throw new IllegalArgumentException(
          "%s: %s is not a service account's JSON key or another credential file of Google"
              .formatted(origin, Printable.of(file.toString())));
    }
  }

  private static Source<Token> fromMetadataServer(Environment settings, HttpTransport http) {
    Optional<String> host = settings.variable(METADATA_HOST);
    // The process's own variable keeps the real server off for callers that pass other variables.
    if (settings.isTrue(NO_METADATA)
        || (host.isEmpty() && Boolean.parseBoolean(System.getenv(NO_METADATA)))) {
      throw new IllegalArgumentException(
          "no credentials for the bucket: set %s; %s turns the metadata server off"
              .formatted(KEY_FILE, NO_METADATA));
    }
    URI server =
        Environment.parseEndpoint(
            METADATA_HOST, "http://" + host.orElse("metadata.google.internal"));
    TokenTransport transport = new TokenTransport(http, server);
    GoogleCredentials credentials =
        ComputeEngineCredentials.newBuilder().setHttpTransportFactory(() -> transport).build();
    return () -> {
      try {
        return token(credentials, "the metadata server");
      } catch (RequestFailure e) {
        String advice =
            e.kind == Kind.REFUSED
                ? "check the service account of the pod or VM"
                : "outside Google Cloud, set " + KEY_FILE;
        throw e.withMessage(e.getMessage() + "; " + advice);
      }
    };
  }

  private static Token token(GoogleCredentials credentials, String origin) throws RequestFailure {
    String problem = "cannot get a token from " + origin + ": ";
    AccessToken token;
    try {
      token = credentials.refreshAccessToken();
    } catch (TokenTransport.Failed e) {
      throw e.failure.withMessage(problem + e.failure.getMessage());
    } catch (IOException | RuntimeException e) {
      throw RequestFailure.malformed(
          problem + TokenTransport.redact(String.valueOf(e.getMessage())));
    }
    // The HTTP client would reject other characters with a message that quotes the header.
    if (!token.getTokenValue().matches("[!-~]+")) {
      throw RequestFailure.malformed(problem + "the token is malformed");
    }
    Instant expiry = Objects.requireNonNull(token.getExpirationTime()).toInstant();
    return new Token(
        token.getTokenValue(), origin, Credential.halfOf(Duration.between(Instant.now(), expiry)));
  }
}
