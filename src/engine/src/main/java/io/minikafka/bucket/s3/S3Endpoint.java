package io.minikafka.bucket.s3;

import io.minikafka.text.Printable;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import java.util.Optional;

/**
 * Where a bucket's requests go.
 *
 * @param base the bucket's URL, without a trailing slash
 */
record S3Endpoint(URI base, String region) {
  private static final String STYLE = "AWS_S3_ADDRESSING_STYLE";

  /**
   * AWS gets the bucket in the host name. A name with a dot would not match its certificate, so it
   * goes in the path. So does the bucket of any other server, as few have wildcard DNS.
   */
  static S3Endpoint of(String bucket, AwsSettings settings) {
    Optional<URI> configured = settings.endpoint("S3");
    if (configured.isEmpty() && settings.region().isEmpty()) {
      throw new IllegalArgumentException(
          "set AWS_REGION to the bucket's region, or AWS_ENDPOINT_URL%s for a server other than AWS"
              .formatted(
                  settings.ignoresEndpoints()
                      ? " and AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false"
                      : ""));
    }
    String region = settings.region().orElse("us-east-1");
    URI server =
        configured.orElseGet(() -> URI.create("https://" + AwsHosts.of(region, settings).s3()));
    String style =
        settings.variable(STYLE).or(() -> settings.property("s3.addressing_style")).orElse("auto");
    boolean virtual =
        switch (style) {
          case "auto" -> configured.isEmpty() && bucket.matches("[a-z0-9][a-z0-9-]{1,61}[a-z0-9]");
          case "path" -> false;
          case "virtual" -> true;
          default ->
              throw new IllegalArgumentException(
                  "%s must be auto, path or virtual, not '%s'"
                      .formatted(STYLE, Printable.of(style)));
        };
    URI base =
        URI.create(
            virtual
                ? server.toString().replace("://", "://" + bucket + ".")
                : server + "/" + bucket);
    if (base.getHost() == null) {
      throw new IllegalArgumentException(
          "%s is not a host name; check AWS_REGION and %s".formatted(base.getAuthority(), STYLE));
    }
    return new S3Endpoint(base, region);
  }

  /**
   * The target of a temporary redirect, which AWS sends for a new bucket. Empty if it would take
   * records and the session token to another provider, or out of TLS.
   */
  Optional<URI> redirect(String location) {
    URI target;
    try {
      target = new URI(location);
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
    String host = Objects.requireNonNullElse(target.getHost(), "");
    String aws = AwsHosts.domain(region);
    boolean sameProvider =
        host.equalsIgnoreCase(base.getHost())
            || (host.endsWith(aws) && base.getHost().endsWith(aws));
    return sameProvider && base.getScheme().equals(target.getScheme())
        ? Optional.of(target)
        : Optional.empty();
  }
}
