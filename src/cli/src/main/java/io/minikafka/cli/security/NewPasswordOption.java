package io.minikafka.cli.security;

import io.minikafka.cli.option.CredentialsOption;
import io.minikafka.text.PasswordFile;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The password to give a user. */
final class NewPasswordOption {
  @Option(
      names = "--new-password-file",
      paramLabel = "FILE",
      description = "File with the new password, or - for standard input. Default: a prompt.")
  @Nullable Path file;

  String read(CommandLine command) throws IOException {
    if (file != null) {
      return file.toString().equals("-")
          ? PasswordFile.parse("standard input", TextInput.read("standard input", System.in))
          : PasswordFile.read(file);
    }
    String password =
        CredentialsOption.prompt("New password")
            .orElseThrow(() ->
                new ParameterException(
                    command, "cannot prompt without a terminal; pass --new-password-file"));
    if (!CredentialsOption.prompt("Repeat it").equals(Optional.of(password))) {
      throw new IOException("no changes made: the passwords differ");
    }
    return password;
  }
}
