package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The manual's page on jobs over HTTP, whose examples the tests run. */
final class HttpPage {
  private static final Path PAGE = Path.of("docs/develop/http.md");

  private HttpPage() {}

  static String program(String file) throws IOException {
    return find("`%s`:\n\n```\\w+\n(.*?)```".formatted(file));
  }

  /** Returns the first group of the first match. */
  static String find(String regex) throws IOException {
    Matcher match = Pattern.compile(regex, Pattern.DOTALL).matcher(Files.readString(PAGE));
    assertTrue(match.find(), () -> PAGE + " has no " + regex);
    return match.group(1);
  }
}
