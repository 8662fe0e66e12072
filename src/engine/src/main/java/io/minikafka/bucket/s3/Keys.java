package io.minikafka.bucket.s3;

import io.minikafka.bucket.http.Credential;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/**
 * One set of credentials.
 *
 * @param origin names the settings that they came from, for errors
 */
record Keys(String id, String secret, @Nullable String token, String origin, Duration refreshAfter)
    implements Credential {
  private static final String ID = "AWS_ACCESS_KEY_ID";
  private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
  private static final String TOKEN = "AWS_SESSION_TOKEN";

  /**
   * Not {@code credential_source}: without {@code role_arn}, it names a source that is supported.
   */
  private static final List<String> UNSUPPORTED_SOURCES =
      List.of(
          "role_arn",
          "source_profile",
          "sso_session",
          "sso_start_url",
          "sso_account_id",
          "sso_role_name",
          "login_session",
          "credential_process");

  Keys {
    // The HTTP client would reject other characters with a message that quotes the header.
    if (!(id + secret + token).matches("[!-~]+")) {
      throw new IllegalArgumentException(
          "a key from %s contains a space, a line break or a character outside ASCII"
              .formatted(origin));
    }
  }

  static Keys temporary(String id, String secret, String token, String origin, Duration lifetime) {
    return new Keys(id, secret, token, origin, Credential.halfOf(lifetime));
  }

  /**
   * Refuses a profile that names an unsupported source. Skipping that source would sign requests as
   * another identity than AWS's own tools do: with the machine's role, or with keys beside it.
   */
  static boolean inProfile(AwsSettings settings) {
    for (String source : UNSUPPORTED_SOURCES) {
      if (settings.property(source).isPresent()) {
        throw new IllegalArgumentException(
            "the AWS profile '%s' uses %s, which is not supported; set %s and %s, or set AWS_PROFILE to a profile without it"
                .formatted(settings.profileName(), source, ID, SECRET));
      }
    }
    return Stream.of("aws_access_key_id", "aws_secret_access_key", "aws_session_token")
        .anyMatch(name -> settings.property(name).isPresent());
  }

  static boolean inEnvironment(AwsSettings settings) {
    return settings.secret(ID).isPresent() || settings.secret(SECRET).isPresent();
  }

  static Keys fromEnvironment(AwsSettings settings) {
    return new Keys(
        settings.secret(ID).orElseThrow(() -> unset(ID, SECRET)),
        settings.secret(SECRET).orElseThrow(() -> unset(SECRET, ID)),
        settings.secret(TOKEN).orElse(null),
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

  private static IllegalArgumentException unset(String missing, String present) {
    return new IllegalArgumentException("%s is set, but %s is not".formatted(present, missing));
  }
}
