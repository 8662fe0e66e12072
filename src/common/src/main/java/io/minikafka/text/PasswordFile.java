package io.minikafka.text;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Reads a password from a file. Errors never quote the content. */
public final class PasswordFile {
  private PasswordFile() {}

  /** The file's one line, without byte-order mark and line endings. Spaces are kept. */
  public static String read(Path file) throws IOException {
    return parse(file.toString(), text(file));
  }

  static String text(Path file) throws IOException {
    try {
      return TextInput.read(file);
    } catch (NoSuchFileException e) {
      throw new IOException("no such file: " + file, e);
    } catch (AccessDeniedException e) {
      throw new IOException("permission denied: " + file, e);
    }
  }

  /** The same for text that was read from the named source. */
  public static String parse(String source, String text) throws IOException {
    List<String> lines = text.lines().filter(line -> !line.isBlank()).limit(2).toList();
    if (lines.size() != 1) {
      throw new IOException(
          "%s %s; it must contain only the password"
              .formatted(source, lines.isEmpty() ? "is empty" : "has several lines"));
    }
    return lines.getFirst();
  }
}
