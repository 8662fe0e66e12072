package io.minikafka.registry.format;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The text of a schema.
 *
 * @param name what the referring schema calls it; empty for the root
 */
public record SchemaText(String name, String text) {
  private static final Pattern RELATIVE_OR_FRAGMENT = Pattern.compile("^[./]*/|#.*");

  /** Finds a JSON Schema, whose name is the {@code $ref} as it is written and may be relative. */
  public static Optional<SchemaText> forUri(List<SchemaText> references, String uri) {
    String wanted = "/" + uri;
    return references.stream()
        .filter(
            one -> wanted.endsWith("/" + RELATIVE_OR_FRAGMENT.matcher(one.name()).replaceAll("")))
        .max(Comparator.comparingInt(one -> one.name().length()));
  }
}
