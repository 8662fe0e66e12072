package io.minikafka.cli.command;

import picocli.CommandLine.Option;

/** An admin command that changes the broker's state and supports a dry run. */
public abstract class ChangeCommand extends AdminCommand implements Change {
  @Option(
      names = "--dry-run",
      order = 90,
      description = "Show what would happen without changing anything.")
  protected boolean dryRun;
}
