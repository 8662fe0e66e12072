package io.minikafka.bucket;

import io.minikafka.text.Printable;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed {@code s3://NAME/PREFIX}, {@code az://NAME/PREFIX} or {@code gs://NAME/PREFIX}.
 *
 * @param bucket on Azure, the container
 * @param prefix empty, or ends with a slash, so that {@code logs} does not include {@code logs2}
 */
public record BucketLocation(Provider provider, String bucket, String prefix) {
  private static final String FORMS = "s3://NAME/PREFIX, az://NAME/PREFIX or gs://NAME/PREFIX";
  private static final Pattern URL =
      Pattern.compile("\\w+://(?<bucket>[\\w.-]{3,255})(/(?<prefix>[^\\p{Cntrl}]*?))?/*");
  private static final Pattern SIMILAR =
      Pattern.compile("(?is)(s3\\w?|r2|gc?s|az|azure|azblob|abfss?|wasbs?):/.*|.*=.*");

  /** The API that a URL's scheme selects. */
  public enum Provider {
    S3(
        "s3",
        "keys, region and endpoint go in AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL"),
    AZURE(
        "az",
        "NAME is the container; the account and its key or SAS go in AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN"),
    GOOGLE("gs", "a key's file goes in GOOGLE_APPLICATION_CREDENTIALS");

    private final String scheme;
    private final String advice;

    Provider(String scheme, String advice) {
      this.scheme = scheme;
      this.advice = advice;
    }

    private static Optional<Provider> of(String url) {
      return Arrays.stream(values())
          .filter(one -> url.matches("(?is)" + one.scheme + "://.*"))
          .findAny();
    }
  }

  /**
   * Also with another tool's scheme, or as a SAS URL or connection string, so that {@link #parse}
   * can report the mistake without quoting a secret.
   */
  public static boolean resembles(String text) {
    return SIMILAR.matcher(text).matches();
  }

  /** Throws {@link IllegalArgumentException} with a message for the operator. */
  public static BucketLocation parse(String url) {
    Optional<Provider> provider = Provider.of(url.strip());
    Matcher matcher = URL.matcher(url.strip());
    if (provider.isEmpty() || !matcher.matches() || url.contains("@") || url.contains("?")) {
      throw malformed(url, provider);
    }
    String prefix = matcher.group("prefix");
    if (prefix == null || prefix.isEmpty()) {
      return new BucketLocation(provider.get(), matcher.group("bucket"), "");
    }
    // Servers and proxies disagree on whether to normalize these.
    if (Arrays.stream(prefix.split("/", -1)).anyMatch(part -> part.matches("\\.{0,2}"))) {
      throw new IllegalArgumentException(
          "the prefix of %s must not contain //, /./ or /../".formatted(Printable.of(url)));
    }
    return new BucketLocation(provider.get(), matcher.group("bucket"), prefix + "/");
  }

  private static IllegalArgumentException malformed(String url, Optional<Provider> provider) {
    String form = provider.map(one -> one.scheme + "://NAME/PREFIX").orElse(FORMS);
    // A user, a query or a connection string may contain a key, and is not quoted.
    String found =
        url.matches("(?s).*[@?].*")
            ? ", without @ or ?"
            : url.contains("=") ? "" : ", not '%s'".formatted(Printable.of(url));
    String advice =
        provider
            .map(one -> one.advice)
            .orElse("a server's address goes in a variable such as AWS_ENDPOINT_URL");
    return new IllegalArgumentException("the bucket must be " + form + found + "; " + advice);
  }

  @Override
  public String toString() {
    return provider.scheme + "://" + bucket + ("/" + prefix).substring(0, prefix.length());
  }
}
