package io.minikafka.cli.option;

import io.minikafka.cli.output.StandardOutput;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The confirmation of a command that was released without one: a person is asked, and a script goes
 * ahead. New commands use {@link ConsentOption}.
 */
public final class PromptOption {
  @Option(names = "--yes", description = "Skip the confirmation prompt on a terminal.")
  boolean yes;

  /** Check this before requesting a preview, so that scripts make no additional calls. */
  public boolean asks() {
    return !yes && StandardOutput.isTerminal();
  }

  /** Shows the preview and asks. Call it only if {@link #asks}. */
  public boolean confirm(CommandSpec spec, List<String> preview, String question) {
    // Standard output is the terminal; standard error may be redirected.
    preview.forEach(spec.commandLine().getOut()::println);
    spec.commandLine().getOut().flush();
    return ConsentOption.ask(spec, question);
  }
}
