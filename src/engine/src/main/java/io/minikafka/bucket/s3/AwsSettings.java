package io.minikafka.bucket.s3;

import io.minikafka.text.Printable;
import io.minikafka.text.TextInput;
import io.minikafka.text.UserPath;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * AWS's settings: an environment variable, or else the same setting in the selected profile. An
 * empty value counts as unset. A bad value throws {@link IllegalArgumentException}.
 */
final class AwsSettings {
  private final Map<String, String> environment;
  private final Map<String, String> profile = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /** Reads the profile's files now. */
  AwsSettings(Map<String, String> environment) {
    this.environment = environment;
    // The credentials file wins over the config file.
    boolean found = readProfile("AWS_CONFIG_FILE", "config", ProfileFile.Type.CONFIGURATION);
    found |=
        readProfile("AWS_SHARED_CREDENTIALS_FILE", "credentials", ProfileFile.Type.CREDENTIALS);
    if (!found && !profileName().equals("default")) {
      throw new IllegalArgumentException(
          "AWS_PROFILE is '%s', but neither the credentials file nor the config file has that profile"
              .formatted(Printable.of(profileName())));
    }
  }

  AwsSettings reread() {
    return new AwsSettings(environment);
  }

  String profileName() {
    return variable("AWS_PROFILE").orElse("default");
  }

  Optional<String> variable(String name) {
    return nonBlank(environment.get(name));
  }

  Optional<String> property(String name) {
    return nonBlank(profile.get(name));
  }

  /** {@code AWS_CA_BUNDLE}, for example, or else the profile's {@code ca_bundle}. */
  Optional<String> get(String variable) {
    return variable(variable).or(() -> property(variable.substring("AWS_".length())));
  }

  Optional<Path> file(String variable) {
    return get(variable).map(AwsSettings::path);
  }

  Optional<String> region() {
    Optional<String> region =
        variable("AWS_REGION")
            .or(() -> variable("AWS_DEFAULT_REGION"))
            .or(() -> property("region"));
    if (region.isPresent() && !region.get().matches("[A-Za-z0-9]([\\w-]*[A-Za-z0-9])?")) {
      throw new IllegalArgumentException(
          "AWS_REGION must be a region such as eu-west-1, not '%s'"
              .formatted(Printable.of(region.get())));
    }
    return region;
  }

  /** The configured endpoint of {@code S3} or {@code STS}, without a trailing slash. */
  Optional<URI> endpoint(String service) {
    String specific = "AWS_ENDPOINT_URL_" + service;
    String name = variable(specific).isPresent() ? specific : "AWS_ENDPOINT_URL";
    return url(name);
  }

  /** Without a trailing slash. */
  Optional<URI> url(String variable) {
    return get(variable).map(value -> parseEndpoint(variable, value));
  }

  boolean isTrue(String variable) {
    String value = get(variable).orElse("false");
    if (!value.matches("(?i)true|false")) {
      throw new IllegalArgumentException(
          "%s must be true or false, not '%s'".formatted(variable, Printable.of(value)));
    }
    return Boolean.parseBoolean(value);
  }

  /** Reads a file that a variable names. Errors never quote its content. */
  static String read(String variable, Path file) {
    try {
      return TextInput.read(file);
    } catch (IOException e) {
      throw unreadable(variable, e);
    }
  }

  static IllegalArgumentException unreadable(String variable, Exception cause) {
    String problem =
        switch (cause) {
          case NoSuchFileException e -> "no such file: " + e.getFile();
          case AccessDeniedException e -> "permission denied: " + e.getFile();
          default -> String.valueOf(cause.getMessage());
        };
    return new IllegalArgumentException(variable + ": " + Printable.of(problem), cause);
  }

  /** Neither Docker's env files nor AWS's profile files remove the quotes that people write. */
  static String unquote(String value) {
    return value.strip().replaceFirst("^([\"'])(.*)\\1$", "$2");
  }

  private boolean readProfile(String variable, String defaultName, ProfileFile.Type type) {
    Optional<Path> file =
        variable(variable)
            .map(AwsSettings::path)
            .or(
                () ->
                    variable("HOME")
                        .map(home -> Path.of(home, ".aws", defaultName))
                        .filter(Files::isReadable));
    if (file.isEmpty()) {
      return false;
    }
    String text = read(variable, file.get());
    ProfileFile parsed;
    try {
      parsed = ProfileFile.builder().type(type).content(text).build();
    } catch (IllegalArgumentException | IllegalStateException e) {
      // The parser's messages name the line and never quote a value.
      throw new IllegalArgumentException("%s: %s".formatted(file.get(), e.getMessage()), e);
    }
    parsed.profile(profileName()).ifPresent(found -> profile.putAll(found.properties()));
    return parsed.profile(profileName()).isPresent();
  }

  private static URI parseEndpoint(String variable, String value) {
    // The value is not quoted, because it may contain a key.
    String problem =
        variable
            + " must be a URL such as https://s3.example.com or http://127.0.0.1:9000, without"
            + " user, query or an underscore in the host name";
    try {
      URI uri = new URI(value.replaceFirst("/+$", ""));
      if (uri.getHost() == null
          || !String.valueOf(uri.getScheme()).matches("https?")
          || uri.getPort() > 65_535
          || uri.getRawUserInfo() != null
          || uri.getRawQuery() != null
          || uri.getRawFragment() != null) {
        throw new IllegalArgumentException(problem);
      }
      return uri;
    } catch (URISyntaxException quotesTheValue) {
      throw new IllegalArgumentException(problem);
    }
  }

  private static Path path(String value) {
    return Path.of(UserPath.expand(value));
  }

  private static Optional<String> nonBlank(@Nullable String value) {
    return Optional.ofNullable(value).map(AwsSettings::unquote).filter(text -> !text.isEmpty());
  }
}
