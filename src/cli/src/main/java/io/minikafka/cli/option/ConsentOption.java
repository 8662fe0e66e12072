package io.minikafka.cli.option;

import io.minikafka.cli.output.StandardOutput;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The one rule for confirmations: a change that deletes records or removes access asks on a
 * terminal, and needs {@code --yes} without one. {@code ConsentRuleTest} lists how the rule applies
 * to each command.
 */
public final class ConsentOption {
  @Option(
      names = "--yes",
      description =
          "Skip the confirmation prompt. A script needs it to delete data or remove access.")
  public boolean yes;

  /** Whether {@link #isGiven} would prompt, so that a person sees what is printed before it. */
  public boolean asks() {
    return !yes && StandardOutput.isTerminal();
  }

  /**
   * Returns whether the change is confirmed, by {@code --yes} or at a prompt.
   *
   * @param action the change and what it deletes, as in "delete topic orders and all its records"
   * @throws ParameterException if there is neither {@code --yes} nor a terminal
   * @throws IOException if the preview of the change could not be printed
   */
  public boolean isGiven(CommandSpec spec, String action) throws IOException {
    try {
      StandardOutput.check(spec.commandLine().getOut());
    } catch (IOException e) {
      throw new IOException("no changes made: " + e.getMessage(), e);
    }
    if (yes) {
      return true;
    }
    if (!asks()) {
      throw new ParameterException(
          spec.commandLine(), "no changes made: without a terminal, add --yes to " + action);
    }
    String question = Character.toUpperCase(action.charAt(0)) + action.substring(1);
    String answer =
        Objects.requireNonNull(System.console()).readLine("%s? [y/N] ", Printable.of(question));
    boolean given = "y".equalsIgnoreCase(answer) || "yes".equalsIgnoreCase(answer);
    if (!given) {
      spec.commandLine().getErr().println("no changes made");
    }
    return given;
  }
}
