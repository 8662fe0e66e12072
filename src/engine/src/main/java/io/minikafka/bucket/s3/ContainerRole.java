package io.minikafka.bucket.s3;

import io.minikafka.bucket.http.Environment;
import io.minikafka.bucket.http.HttpTransport;
import io.minikafka.bucket.http.Request;
import io.minikafka.bucket.http.RequestFailure;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys of an ECS task role or of EKS Pod Identity. */
final class ContainerRole {
  private static final String RELATIVE_URI = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
  private static final String FULL_URI = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
  private static final String TOKEN = "AWS_CONTAINER_AUTHORIZATION_TOKEN";
  private static final String TOKEN_FILE = TOKEN + "_FILE";
  private static final String ECS_AGENT = "169.254.170.2";
  private static final List<InetAddress> AGENTS =
      Stream.of(ECS_AGENT, "169.254.170.23", "fd00:ec2::23").map(InetAddress::ofLiteral).toList();

  private final AwsSettings settings;
  private final URI endpoint;
  private final MetadataClient client;

  ContainerRole(AwsSettings settings, HttpTransport http, InstantSource clock) {
    this.settings = settings;
    endpoint = endpoint(settings);
    client = new MetadataClient(http, clock);
    http.proxies().bypass(endpoint);
    var _ = readToken();
  }

  static boolean isConfigured(AwsSettings settings) {
    return settings.variable(RELATIVE_URI).isPresent() || settings.variable(FULL_URI).isPresent();
  }

  /** Without TLS, the token and the keys must not leave this machine. */
  static URI endpoint(AwsSettings settings) {
    Optional<String> path = settings.variable(RELATIVE_URI);
    String agent =
        settings
            .url("AWS_CONTAINER_SERVICE_ENDPOINT")
            .map(URI::toString)
            .orElse("http://" + ECS_AGENT);
    // The value is not quoted, because on ECS the path is the secret.
    String problem =
        path.isPresent()
            ? RELATIVE_URI + " must be a path on the ECS agent, starting with /"
            : FULL_URI
                + " must be an https URL, or an http URL of loopback or the ECS or EKS agent";
    try {
      URI uri =
          new URI(path.map(agent::concat).or(() -> settings.variable(FULL_URI)).orElseThrow());
      if (path.orElse("/").startsWith("/")
          && uri.getHost() != null
          && uri.getUserInfo() == null
          && ("https".equals(uri.getScheme())
              || ("http".equals(uri.getScheme()) && isLocal(uri.getHost())))) {
        return uri;
      }
      throw new IllegalArgumentException(problem);
    } catch (URISyntaxException quotesTheValue) {
      throw new IllegalArgumentException(problem);
    }
  }

  Keys load() throws RequestFailure {
    try {
      return client.parseKeys(
          client.send(new Request("GET", endpoint), "Authorization", readToken()),
          "the container's role");
    } catch (RequestFailure e) {
      throw e.withMessage(
          "no keys for the bucket from the agent at %s (%s); check the task role, or the Pod Identity association and the NetworkPolicy"
              .formatted(endpoint.getAuthority(), e.getMessage()));
    }
  }

  /** The kubelet replaces the file, so it is read for each call. */
  private String readToken() {
    return settings
        .file(TOKEN_FILE)
        .map(file -> Environment.read(TOKEN_FILE, file).strip())
        .or(() -> settings.variable(TOKEN))
        .orElse("");
  }

  private static boolean isLocal(String host) {
    try {
      InetAddress address = InetAddress.ofLiteral(host);
      return address.isLoopbackAddress() || AGENTS.contains(address);
    } catch (IllegalArgumentException notAnAddress) {
      return host.equalsIgnoreCase("localhost");
    }
  }
}
