package io.minikafka.app.kafkaenv;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses JAAS login configurations. The parsers of the JDK and of Kafka are not used, because their
 * errors quote the text, which holds passwords. An error here is an {@link
 * IllegalArgumentException} with the source and the line.
 */
final class Jaas {
  private final String source;
  private final StreamTokenizer tokens;

  /** One login module and its options. */
  record Module(String className, Map<String, String> options) {
    @Override
    public String toString() {
      return className;
    }
  }

  private Jaas(String source, String text) {
    this.source = source;
    tokens = new StreamTokenizer(new StringReader(text));
    tokens.resetSyntax();
    tokens.whitespaceChars(0, ' ');
    tokens.wordChars('!', 0xff);
    "{}=;/".chars().forEach(tokens::ordinaryChar);
    tokens.quoteChar('"');
    tokens.quoteChar('\'');
    tokens.commentChar('#');
    tokens.slashSlashComments(true);
    tokens.slashStarComments(true);
    advance();
  }

  /** The value of {@code sasl.jaas.config}: modules without a section. */
  static List<Module> modules(String source, String text) {
    return new Jaas(source, text).modulesUntil(StreamTokenizer.TT_EOF);
  }

  /** A file: the modules of each section, by its name. */
  static Map<String, List<Module>> sections(String source, String text) {
    Jaas parser = new Jaas(source, text);
    Map<String, List<Module>> sections = new HashMap<>();
    while (parser.tokens.ttype != StreamTokenizer.TT_EOF) {
      String name = parser.text("a section name");
      parser.expect('{');
      if (sections.put(name, parser.modulesUntil('}')) != null) {
        throw parser.expected("each section only once");
      }
      parser.expect('}');
      parser.expect(';');
    }
    return sections;
  }

  private List<Module> modulesUntil(int end) {
    List<Module> modules = new ArrayList<>();
    while (tokens.ttype != end) {
      String className = text("a login module");
      String flag = "required, requisite, sufficient or optional";
      if (!text(flag).matches("(?i)required|requisite|sufficient|optional")) {
        throw expected(flag);
      }
      Map<String, String> options = new LinkedHashMap<>();
      while (tokens.ttype != ';') {
        String name = text("an option or ';'");
        expect('=');
        options.put(name, text("a value in quotes"));
      }
      advance();
      modules.add(new Module(className, options));
    }
    return modules;
  }

  private String text(String what) {
    String text = tokens.sval;
    if (text == null) {
      throw expected(what);
    }
    advance();
    return text;
  }

  private void expect(char symbol) {
    if (tokens.ttype != symbol) {
      throw expected("'" + symbol + "'");
    }
    advance();
  }

  private void advance() {
    try {
      tokens.nextToken();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private IllegalArgumentException expected(String what) {
    return new IllegalArgumentException(
        "%s is not a valid JAAS configuration: expected %s in line %d"
            .formatted(source, what, tokens.lineno()));
  }
}
