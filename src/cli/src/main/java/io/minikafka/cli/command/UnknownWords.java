package io.minikafka.cli.command;

import io.minikafka.text.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Names the unknown option or argument of a command line, and says what to use instead. */
final class UnknownWords {
  private UnknownWords() {}

  /** Returns the outermost of this command and its parents that was given an unknown word. */
  static Optional<CommandLine> firstCommandWithAny(CommandLine command) {
    return Optional.ofNullable(command.getParent())
        .flatMap(UnknownWords::firstCommandWithAny)
        .or(() -> Optional.of(command).filter(UnknownWords::hasAny));
  }

  private static boolean hasAny(CommandLine command) {
    return !command.isUnmatchedArgumentsAllowed() && !command.getUnmatchedArguments().isEmpty();
  }

  /** Names only one word, because those after an unknown command or option may belong to it. */
  static String describe(CommandLine command) {
    List<String> words = command.getUnmatchedArguments();
    String word =
        command.getSubcommands().isEmpty()
            ? words.stream().filter(one -> one.startsWith("-")).findFirst().orElse(words.getFirst())
            : words.getFirst();
    boolean isOption = word.startsWith("-");
    String name = word.replaceFirst("=.*", "");
    Optional<String> hint =
        isOption ? optionHint(name, command.getCommandSpec()) : commandHint(name, command);
    return "%s: '%s'%s"
        .formatted(
            isOption ? "Unknown option" : "Unexpected argument",
            name,
            hint.map(text -> "; " + text).orElse(""));
  }

  private static Optional<String> optionHint(String option, CommandSpec command) {
    Set<String> known = command.optionsMap().keySet();
    if (option.equals("--replication-factor") && command.qualifiedName().contains(" topic ")) {
      return Optional.of("omit it, because the broker's setup decides how data is replicated");
    }
    // Kafka's tools take --topic and --group where these commands take TOPIC and GROUP.
    String label = option.replaceFirst("^--", "").toUpperCase(Locale.ROOT);
    if (command.positionalParameters().stream().anyMatch(one -> one.paramLabel().equals(label))) {
      return Optional.of("give %s as an argument, without %s".formatted(label, option));
    }
    return equivalent(option, known).or(() -> nearest(option, known)).map(UnknownWords::didYouMean);
  }

  /** Returns this command's form of an option of Kafka's tools or of another command. */
  private static Optional<String> equivalent(String option, Set<String> known) {
    Optional<String> admin =
        Optional.of("--admin, with the HTTP port").filter(_ -> known.contains("--admin"));
    return switch (option) {
      case "--bootstrap-server" -> known.contains("--broker") ? Optional.of("--broker") : admin;
      case "--broker" -> admin;
      case "--admin" ->
          Optional.of("--broker, with the data port").filter(_ -> known.contains("--broker"));
      case "--from-beginning" ->
          Optional.of("--from beginning").filter(_ -> known.contains("--from"));
      default -> Optional.empty();
    };
  }

  private static Optional<String> commandHint(String word, CommandLine command) {
    return withNounFirst(word, command)
        .or(() -> nearest(word, command.getSubcommands().keySet()))
        .map(UnknownWords::didYouMean);
  }

  /** Turns {@code create topic} into {@code topic create}, and likewise {@code list topics}. */
  private static Optional<String> withNounFirst(String verb, CommandLine command) {
    Map<String, CommandLine> commands = command.getSubcommands();
    List<String> args = command.getParseResult().originalArgs();
    return args.stream()
        .dropWhile(arg -> !arg.equals(verb))
        .skip(1)
        .findFirst()
        .flatMap(noun -> Spelling.nearest(noun, commands.keySet(), 1))
        .map(commands::get)
        .filter(noun -> noun.getSubcommands().containsKey(verb))
        .map(noun -> noun.getCommandName() + " " + verb);
  }

  private static Optional<String> nearest(String word, Set<String> known) {
    int letters = word.replaceFirst("^-+", "").length();
    // Any single letter is one edit away from every other.
    return Spelling.nearest(word, known, letters == 1 ? 0 : (letters + 2) / 3);
  }

  private static String didYouMean(String words) {
    return "did you mean %s?".formatted(words);
  }
}
