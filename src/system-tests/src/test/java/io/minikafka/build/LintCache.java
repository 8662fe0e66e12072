package io.minikafka.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Remembers the sources in which Error Prone found nothing. A source is checked again when it, a
 * source whose class it names, or the configuration changes.
 *
 * <p>A change to a class that a source uses without naming it goes unnoticed, so {@code
 * .ci/release} checks without the cache.
 */
final class LintCache {
  private static final Pattern CLASS_NAME = Pattern.compile("\\b[A-Z]\\w*");

  private final Path file;
  private final Set<String> clean;
  private final Map<Path, String> keys = new HashMap<>();

  LintCache(Path file, String configuration, List<Path> sources) throws IOException {
    this.file = file;
    clean = new HashSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    Map<String, String> hashesByClassName = new HashMap<>();
    for (Path source : sources) {
      String name = source.getFileName().toString().replace(".java", "");
      hashesByClassName.merge(name, hash(Files.readString(source)), String::concat);
    }
    String configurationHash = hash(configuration);
    for (Path source : sources) {
      String text = Files.readString(source);
      var input = new StringBuilder(configurationHash).append(source).append(text);
      CLASS_NAME
          .matcher(text)
          .results()
          .map(MatchResult::group)
          .distinct()
          .forEach(name -> input.append(hashesByClassName.getOrDefault(name, "")));
      keys.put(source, hash(input.toString()));
    }
  }

  List<Path> toCheck(List<Path> sources) {
    return sources.stream().filter(source -> !clean.contains(keys.get(source))).toList();
  }

  /** Call it only after a complete check of all that {@link #toCheck} returned. */
  void saveAllExcept(Set<Path> withFindings) throws IOException {
    Files.write(
        file,
        keys.keySet().stream()
            .filter(source -> !withFindings.contains(source))
            .map(keys::get)
            .toList());
  }

  private static String hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
  }
}
