package io.minikafka.bucket.s3;

import io.minikafka.text.Printable;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed {@code s3://NAME/PREFIX}.
 *
 * @param prefix empty, or ends with a slash, so that {@code logs} does not include {@code logs2}
 */
public record S3Location(String bucket, String prefix) {
  private static final Pattern URL =
      Pattern.compile("(?i:s3)://(?<bucket>[\\w.-]{3,255})(/(?<prefix>[^\\p{Cntrl}]*?))?/*");

  /** Throws {@link IllegalArgumentException} with a message for the operator. */
  public static S3Location parse(String url) {
    if (url.contains("@") || url.contains("?")) {
      // Not quoted, because it may contain a key.
      throw new IllegalArgumentException(
          "the bucket must be s3://NAME/PREFIX, without @ or ?; keys, region and endpoint go in"
              + " AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL");
    }
    Matcher matcher = URL.matcher(url.strip());
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "the bucket must be s3://NAME/PREFIX, not '%s'; a server's address goes in AWS_ENDPOINT_URL"
              .formatted(Printable.of(url)));
    }
    String prefix = matcher.group("prefix");
    if (prefix == null || prefix.isEmpty()) {
      return new S3Location(matcher.group("bucket"), "");
    }
    // Servers and proxies disagree on whether to normalize these.
    if (Arrays.stream(prefix.split("/", -1)).anyMatch(part -> part.matches("\\.{0,2}"))) {
      throw new IllegalArgumentException(
          "the prefix of %s must not contain //, /./ or /../".formatted(Printable.of(url)));
    }
    return new S3Location(matcher.group("bucket"), prefix + "/");
  }

  @Override
  public String toString() {
    return "s3://" + bucket + ("/" + prefix).substring(0, prefix.length());
  }
}
