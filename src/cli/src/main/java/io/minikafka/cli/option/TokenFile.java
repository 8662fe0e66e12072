package io.minikafka.cli.option;

import io.minikafka.text.BearerToken;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * A file with an access token. It is read again for each connection, so a long-running command
 * picks up a renewed token. Errors never quote the content. Any thread.
 */
final class TokenFile implements Supplier<String> {
  private final Path file;
  private volatile String last;

  TokenFile(String name) throws IOException {
    // Every JWT starts with this Base64 of '{"'. "No such file" would print it.
    if (name.matches("eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]*\\s*")) {
      throw new IOException("expected the path of a token file; put a token in MINIKAFKA_TOKEN");
    }
    file = Path.of(name);
    last = read();
  }

  private String read() throws IOException {
    return BearerToken.parse(file.toString(), TextInput.read(file));
  }

  @Override
  public String get() {
    try {
      // A pipe can be read only once.
      if (Files.isRegularFile(file)) {
        last = read();
      }
      return last;
    } catch (IOException beingRewritten) {
      return last;
    }
  }
}
