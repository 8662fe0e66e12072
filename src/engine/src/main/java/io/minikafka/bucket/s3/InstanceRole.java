package io.minikafka.bucket.s3;

import io.minikafka.bucket.http.HttpTransport;
import io.minikafka.bucket.http.Request;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.text.Printable;
import java.net.URI;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;

/** The keys of an EC2 instance's role, through IMDSv2. */
final class InstanceRole {
  private static final String ENDPOINT = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
  private static final String TOKEN_HEADER = "X-aws-ec2-metadata-token";
  private static final String ROLES = "meta-data/iam/security-credentials/";

  private final URI endpoint;
  private final MetadataClient client;

  InstanceRole(AwsSettings settings, HttpTransport http, InstantSource clock) {
    endpoint = endpoint(settings);
    client = new MetadataClient(http, clock);
    http.proxies().bypass(endpoint);
  }

  static URI endpoint(AwsSettings settings) {
    String mode = settings.get(ENDPOINT + "_MODE").orElse("IPv4");
    String standard =
        switch (mode.toLowerCase(Locale.ROOT)) {
          case "ipv4" -> "http://169.254.169.254";
          case "ipv6" -> "http://[fd00:ec2::254]";
          default ->
              throw new IllegalArgumentException(
                  "%s_MODE must be IPv4 or IPv6, not '%s'".formatted(ENDPOINT, Printable.of(mode)));
        };
    return settings.url(ENDPOINT).orElse(URI.create(standard));
  }

  Keys load() throws RequestFailure {
    String token = sessionToken();
    try {
      String role = client.send(request("GET", ROLES), TOKEN_HEADER, token);
      if (!role.matches("[\\w+=,.@-]+")) {
        throw RequestFailure.refused("the response names no role");
      }
      return client.parseKeys(
          client.send(request("GET", ROLES + role), TOKEN_HEADER, token),
          "the instance role " + role);
    } catch (RequestFailure e) {
      throw explain(e, "attach a role to the instance");
    }
  }

  private String sessionToken() throws RequestFailure {
    Request request =
        request("PUT", "api/token").with(Map.of(TOKEN_HEADER + "-ttl-seconds", "300"));
    try {
      return client.send(request, TOKEN_HEADER, "");
    } catch (RequestFailure e) {
      throw explain(e, "on EC2 enable IMDSv2, with a hop limit of 2 for a container");
    }
  }

  private Request request(String method, String path) {
    return new Request(method, URI.create(endpoint + "/latest/" + path));
  }

  /** This is the last source, so the usual cause is that the keys were forgotten. */
  private static RequestFailure explain(RequestFailure cause, String advice) {
    return cause.withMessage(
        "no keys for the bucket from instance metadata (%s); set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or %s"
            .formatted(cause.getMessage(), advice));
  }
}
