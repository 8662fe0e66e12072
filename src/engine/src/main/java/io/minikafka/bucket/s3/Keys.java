package io.minikafka.bucket.s3;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/**
 * One set of credentials.
 *
 * @param origin names the settings that they came from, for errors
 * @param refreshAfter how long to use them before asking their source again
 */
record Keys(
    String id, String secret, @Nullable String token, String origin, Duration refreshAfter) {
  private static final String ID = "AWS_ACCESS_KEY_ID";
  private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
  private static final String TOKEN = "AWS_SESSION_TOKEN";
  private static final Duration REREAD_FILES = Duration.ofSeconds(10);

  Keys {
    // The HTTP client would reject other characters with a message that quotes the header.
    if (!(id + secret + token).matches("[!-~]+")) {
      throw new IllegalArgumentException(
          "a key from %s contains a space, a line break or a character outside ASCII"
              .formatted(origin));
    }
  }

  /** The second half of their lifetime is left to outlast an outage of their source. */
  static Keys temporary(String id, String secret, String token, String origin, Duration lifetime) {
    return new Keys(
        id, secret, token, origin, Duration.ofSeconds(Math.max(10, lifetime.toSeconds() / 2)));
  }

  /** A profile that names an unsupported source must not fall through to another identity. */
  static boolean inProfile(AwsSettings settings) {
    if (settings.property("aws_access_key_id").isPresent()
        || settings.property("aws_secret_access_key").isPresent()) {
      return true;
    }
    for (String source :
        List.of("role_arn", "sso_session", "sso_start_url", "credential_process")) {
      if (settings.property(source).isPresent()) {
        throw new IllegalArgumentException(
            "the AWS profile '%s' uses %s, which is not supported; set %s and %s"
                .formatted(settings.profileName(), source, ID, SECRET));
      }
    }
    return false;
  }

  static boolean inEnvironment(AwsSettings settings) {
    return secret(settings, ID).isPresent() || secret(settings, SECRET).isPresent();
  }

  /** Each variable holds its value, or with the suffix {@code _FILE} names a file that does. */
  static Keys fromEnvironment(AwsSettings settings) {
    return new Keys(
        secret(settings, ID).orElseThrow(() -> unset(ID, SECRET)),
        secret(settings, SECRET).orElseThrow(() -> unset(SECRET, ID)),
        secret(settings, TOKEN).orElse(null),
        ID + " and " + SECRET,
        REREAD_FILES);
  }

  static Keys fromProfile(AwsSettings settings) {
    Optional<String> id = settings.property("aws_access_key_id");
    Optional<String> secret = settings.property("aws_secret_access_key");
    if (id.isEmpty() || secret.isEmpty()) {
      throw new IllegalArgumentException(
          "the AWS profile '%s' needs both aws_access_key_id and aws_secret_access_key"
              .formatted(settings.profileName()));
    }
    return new Keys(
        id.get(),
        secret.get(),
        settings.property("aws_session_token").orElse(null),
        "the AWS profile '" + settings.profileName() + "'",
        REREAD_FILES);
  }

  AwsCredentialsIdentity identity() {
    return token == null
        ? AwsCredentialsIdentity.create(id, secret)
        : AwsSessionCredentialsIdentity.create(id, secret, token);
  }

  /** Also hides the ID, which is the secret if the two were swapped. */
  String redact(String text) {
    String withoutToken = token == null ? text : text.replace(token, "***");
    return withoutToken.replace(secret, "***").replace(id, "***");
  }

  @Override
  public String toString() {
    return "keys from " + origin;
  }

  private static Optional<String> secret(AwsSettings settings, String variable) {
    String fileVariable = variable + "_FILE";
    Optional<Path> file = settings.file(fileVariable);
    if (file.isEmpty()) {
      return settings.variable(variable);
    }
    if (settings.variable(variable).isPresent()) {
      throw new IllegalArgumentException(
          "set only one of %s and %s".formatted(variable, fileVariable));
    }
    String value = AwsSettings.unquote(AwsSettings.read(fileVariable, file.get()));
    if (value.isEmpty()) {
      throw new IllegalArgumentException("%s: %s is empty".formatted(fileVariable, file.get()));
    }
    return Optional.of(value);
  }

  private static IllegalArgumentException unset(String missing, String present) {
    return new IllegalArgumentException("%s is set, but %s is not".formatted(present, missing));
  }
}
