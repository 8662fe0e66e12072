package io.minikafka.cli.importer;

import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What an import is asked to copy. Anything else that the source has and the target lacks is a
 * problem, unless it is skipped.
 */
record Scope(
    Predicate<String> topics,
    Predicate<String> groups,
    Predicate<String> subjects,
    boolean withSchemas,
    Set<Part> copied,
    Set<Part> skipped) {

  /** The values of {@code --copy} and {@code --skip}. */
  enum Part {
    ACLS,
    QUOTAS,
    USERS,
    GROUP_CONFIGS,
    SCHEMA_RULES,
    SCHEMA_CONTEXTS,
    SCHEMA_GUIDS,
    /** Records that the target has deleted by age, although the source still has them. */
    EXPIRED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  boolean copies(Part part) {
    return copied.contains(part);
  }

  boolean skips(Part part) {
    return skipped.contains(part);
  }
}
