package io.minikafka.cli.option;

import io.minikafka.cli.output.StandardOutput;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Whether a command prints for people or for programs. */
public final class OutputOption {
  public enum Kind {
    TEXT,
    JSON;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = "--output",
      order = 91,
      paramLabel = "text|json",
      defaultValue = "text",
      description = "Output format: text or json (one object per line). Default: text.")
  Kind kind = Kind.TEXT;

  public boolean isJson() {
    return kind == Kind.JSON;
  }

  /**
   * Where to show a person what is about to be done: beside what is printed for programs, if
   * somebody is asked; empty if nobody wants to see it.
   */
  public Optional<PrintWriter> forPeople(CommandSpec spec, boolean asks) {
    if (!isJson()) {
      return Optional.of(spec.commandLine().getOut());
    }
    return asks ? Optional.of(spec.commandLine().getErr()) : Optional.empty();
  }

  /** Whether a person reads the output, so that it can have lines that scripts do not expect. */
  public boolean isTextOnTerminal() {
    return !isJson() && StandardOutput.isTerminal();
  }
}
