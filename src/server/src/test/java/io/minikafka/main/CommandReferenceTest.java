package io.minikafka.main;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;

/** The command reference matches the definitions. {@code -Dcommands=write} updates its table. */
class CommandReferenceTest {
  private static final Path PAGE = Path.of("docs/reference/commands.md");

  @Test
  void pageListsEveryCommand() throws IOException {
    PrintWriter unused = new PrintWriter(Writer.nullWriter());
    CommandLine root = CommandTree.whole(unused, unused, Ansi.OFF);
    List<String> expected = new ArrayList<>(Files.readAllLines(PAGE));
    replaceRows(expected, subcommands(root).map(CommandReferenceTest::commandRow));
    if ("write".equals(System.getProperty("commands"))) {
      Files.write(PAGE, expected);
    }
    assertIterableEquals(expected, Files.readAllLines(PAGE), "run with -Dcommands=write");
  }

  private static Stream<CommandLine> subcommands(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct() // An alias lists its command again.
        .filter(command -> !command.getCommandSpec().usageMessage().hidden());
  }

  private static String commandRow(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    StringBuilder usage = new StringBuilder(spec.qualifiedName().replace("minikafka ", ""));
    for (var parameter : spec.positionalParameters()) {
      String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
      usage.append(' ').append(parameter.arity().min() == 0 ? "[" + label + "]" : label);
    }
    List<String> names = subcommands(command).map(sub -> "`" + sub.getCommandName() + "`").toList();
    return row(
        usage.toString(),
        names.isEmpty() ? spec.usageMessage().description()[0] : String.join(", ", names));
  }

  private static String row(String usage, String description) {
    return "| `%s` | %s |".formatted(usage.replace("|", "\\|"), description.replace("|", "\\|"));
  }

  private static void replaceRows(List<String> page, Stream<String> rows) {
    int header = page.indexOf("| Command | Description |");
    assertTrue(header >= 0, "the page has no table of commands");
    int first = header + 2;
    while (first < page.size() && page.get(first).startsWith("|")) {
      page.remove(first);
    }
    page.addAll(first, rows.toList());
  }
}
