package io.minikafka.cli.apply;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Which of the resources that the file does not name are deleted. */
final class PruneOptions {
  @Option(
      names = "--prune",
      description = "Delete what the file does not name, in the sections that it has.")
  boolean all;

  @Option(
      names = "--prune-sections",
      paramLabel = "SECTION",
      split = ",",
      description = "Prune only these sections, such as users,acls. The file must have them.")
  List<String> sections = new ArrayList<>();

  @Option(
      names = "--prune-exclude",
      paramLabel = "SECTION:PATTERN",
      description =
          "Never prune these names, such as 'topics:*-changelog'. * matches any text, and ? one character. Repeatable.")
  List<String> exclusions = new ArrayList<>();

  /** A mistyped exclusion would delete what it was meant to keep. */
  void validate(CommandSpec spec, Set<String> known) {
    String valid = String.join(", ", known);
    List<String> errors = new ArrayList<>();
    if (all && !sections.isEmpty()) {
      errors.add("give either --prune or --prune-sections");
    }
    for (String section : sections) {
      if (!known.contains(section)) {
        errors.add("--prune-sections has '%s', must be one of %s".formatted(section, valid));
      }
    }
    for (String exclusion : exclusions) {
      String[] parts = exclusion.split(":", 2);
      if (parts.length < 2
          || !known.contains(parts[0])
          || parts[1].isEmpty()
          || !parts[1].equals(parts[1].strip())) {
        errors.add(
            "--prune-exclude is '%s', must be SECTION:PATTERN with one of %s"
                .formatted(exclusion, valid));
      } else if (parts[0].equals("topics") && !parts[1].matches("[\\w.*?-]+")) {
        errors.add(
            "--prune-exclude '%s' cannot match a topic; give one pattern, with only * and ? as wildcards"
                .formatted(exclusion));
      }
    }
    if (!errors.isEmpty()) {
      throw new ParameterException(spec.commandLine(), errors.getFirst());
    }
  }

  /**
   * A section may be missing because its last item was removed, or because this is the wrong file.
   * Ignoring it would keep revoked access, and pruning it could delete everything.
   */
  void requireSections(String file, Set<String> present) throws IOException {
    for (String section : sections) {
      if (!present.contains(section)) {
        throw new IOException(
            "no changes made: --prune-sections names %s, but %s has no such section; write '%s: []' to delete them all"
                .formatted(section, file, section));
      }
    }
  }

  boolean prunes(String section) {
    return all || sections.contains(section);
  }

  /** The option that messages refer to. */
  String option() {
    return sections.isEmpty() ? "--prune" : "--prune-sections";
  }

  List<String> exclusions(String section) {
    return exclusions.stream().filter(one -> one.startsWith(section + ":")).toList();
  }

  /** Matches the whole names that a valid exclusion keeps. */
  static Pattern pattern(String exclusion) {
    var regex = new StringBuilder();
    // As in the file, a principal may have Kafka's prefix.
    String glob = exclusion.replaceFirst("^(acls|quotas):User:|^\\w+:", "");
    for (String part : glob.splitWithDelimiters("[*?]", -1)) {
      regex.append(
          switch (part) {
            case "*" -> ".*";
            case "?" -> ".";
            default -> Pattern.quote(part);
          });
    }
    return Pattern.compile(regex.toString(), Pattern.DOTALL);
  }
}
