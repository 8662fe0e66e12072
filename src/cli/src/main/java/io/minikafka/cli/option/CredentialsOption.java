package io.minikafka.cli.option;

import io.minikafka.client.Credentials;
import io.minikafka.text.BearerToken;
import io.minikafka.text.PasswordFile;
import io.minikafka.text.Printable;
import java.io.Console;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Who a command authenticates as. No option takes a secret: process lists would show it. */
public final class CredentialsOption {
  @Option(
      names = "--user",
      order = 94,
      paramLabel = "NAME",
      defaultValue = "${env:MINIKAFKA_USER:-}",
      description = "User to authenticate as. Default: $MINIKAFKA_USER.")
  String user = "";

  @Option(
      names = "--password-file",
      order = 95,
      paramLabel = "FILE",
      defaultValue = "${env:MINIKAFKA_PASSWORD_FILE:-}",
      description =
          "File with the password of --user. Default: $MINIKAFKA_PASSWORD_FILE, $MINIKAFKA_PASSWORD, or a prompt.")
  String passwordFile = "";

  @Option(
      names = "--sasl-mechanism",
      order = 96,
      paramLabel = "NAME",
      defaultValue = "${env:MINIKAFKA_SASL_MECHANISM:-}",
      description =
          "For the data port: SCRAM-SHA-256, SCRAM-SHA-512 or PLAIN. Default: $MINIKAFKA_SASL_MECHANISM or SCRAM-SHA-256.")
  String mechanism = "";

  @Option(
      names = "--token-file",
      order = 96,
      paramLabel = "FILE",
      description =
          "File with an OAuth access token. Default without a user: $MINIKAFKA_TOKEN_FILE or $MINIKAFKA_TOKEN.")
  String tokenFile = "";

  /** Read once: the source may be a pipe or a prompt. */
  private @Nullable Credentials resolved;

  /** Empty if neither a user nor a token is given. */
  public Optional<Credentials> get() {
    if (resolved == null) {
      resolved = token().map(Credentials::ofToken).orElse(null);
    }
    if (resolved != null) {
      return Optional.of(resolved);
    }
    if (user.isEmpty()) {
      if (!passwordFile.isEmpty()) {
        throw new IllegalArgumentException(
            "a password file needs a user: set --user or MINIKAFKA_USER");
      }
      return Optional.empty();
    }
    resolved =
        mechanism.isEmpty()
            ? Credentials.of(user, password())
            : new Credentials(user, password(), mechanism.toUpperCase(Locale.ROOT));
    return Optional.of(resolved);
  }

  /** An option overrides the environment. Within the environment, a user overrides a token. */
  private Optional<Supplier<String>> token() {
    if (!user.isEmpty() && tokenFile.isEmpty()) {
      return Optional.empty();
    }
    if (!user.isEmpty() && !user.equals(System.getenv("MINIKAFKA_USER"))) {
      throw new IllegalArgumentException("use either --user or --token-file");
    }
    String file =
        tokenFile.isEmpty() ? System.getenv().getOrDefault("MINIKAFKA_TOKEN_FILE", "") : tokenFile;
    String variable = System.getenv().getOrDefault("MINIKAFKA_TOKEN", "");
    try {
      if (!file.isEmpty()) {
        return Optional.of(new TokenFile(file));
      }
      if (variable.isEmpty()) {
        return Optional.empty();
      }
      String token = BearerToken.parse("MINIKAFKA_TOKEN", variable);
      return Optional.of(() -> token);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String password() {
    String variable = System.getenv().getOrDefault("MINIKAFKA_PASSWORD", "");
    try {
      if (!passwordFile.isEmpty()) {
        return PasswordFile.read(Path.of(passwordFile));
      }
      if (!variable.isEmpty()) {
        // A variable filled from a Secret keeps the byte-order mark and newline of its file.
        return PasswordFile.parse("MINIKAFKA_PASSWORD", variable.replaceFirst("^\uFEFF", ""));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return prompt("Password for " + user)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no password for user '%s': set --password-file or MINIKAFKA_PASSWORD"
                    .formatted(user)));
  }

  /** Reads a password without echo; empty without a terminal. */
  public static Optional<String> prompt(String label) {
    return Optional.ofNullable(System.console())
        .filter(Console::isTerminal)
        .map(console -> console.readPassword("%s: ", Printable.of(label)))
        .map(String::new);
  }
}
