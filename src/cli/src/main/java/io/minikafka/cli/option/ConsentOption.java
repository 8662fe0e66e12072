package io.minikafka.cli.option;

import io.minikafka.cli.output.StandardOutput;
import io.minikafka.text.Printable;
import java.io.Console;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Whether somebody wants what cannot be taken back; a person is asked, a script has to say so. */
public final class ConsentOption {
  @Option(
      names = "--yes",
      description = "Skip the confirmation prompt. Required without a terminal.")
  public boolean yes;

  /**
   * Asks, unless it was said. What it is about has been shown before.
   *
   * @throws ParameterException if it was not said and nobody can be asked
   * @throws IOException if what it is about could not be shown
   */
  public boolean isGiven(CommandSpec spec, String question) throws IOException {
    try {
      StandardOutput.check(spec.commandLine().getOut());
    } catch (IOException e) {
      throw new IOException("no changes made: " + e.getMessage(), e);
    }
    return yes || ask(spec, question);
  }

  static boolean ask(CommandSpec spec, String question) {
    Console console =
        Optional.ofNullable(System.console())
            .filter(Console::isTerminal)
            .orElseThrow(
                () ->
                    new ParameterException(
                        spec.commandLine(),
                        "no changes made: cannot prompt without a terminal; pass --yes to confirm"));
    String answer = console.readLine("%s [y/N] ", Printable.of(question));
    boolean given = "y".equalsIgnoreCase(answer) || "yes".equalsIgnoreCase(answer);
    if (!given) {
      spec.commandLine().getErr().println("no changes made");
    }
    return given;
  }
}
