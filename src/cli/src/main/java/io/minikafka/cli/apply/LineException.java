package io.minikafka.cli.apply;

import java.io.IOException;

/** An error in the file. The message starts with the file's name and the line. */
final class LineException extends IOException {
  private static final long serialVersionUID = 1;

  LineException(String file, int line, String problem) {
    super("%s, line %d: %s".formatted(file, line, problem));
  }
}
