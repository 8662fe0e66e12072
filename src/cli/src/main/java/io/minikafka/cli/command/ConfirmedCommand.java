package io.minikafka.cli.command;

import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Mixin;

/** A change that shows its plan and asks for confirmation. */
public abstract class ConfirmedCommand extends ChangeCommand {
  @Mixin ConsentOption consent;

  private final String action;

  /**
   * @param changes false if there is nothing to do
   */
  public record Outcome(boolean changes, JsonObject json, List<String> lines) {}

  /**
   * @param action see {@link ConsentOption#isGiven}
   */
  protected ConfirmedCommand(String action) {
    this.action = action;
  }

  protected abstract Outcome send(boolean validateOnly) throws IOException;

  /** Whether a person confirms the plan. With {@code --yes}, it is not shown. */
  protected final boolean asks() {
    return consent.asks();
  }

  @Override
  public Integer call() throws IOException {
    Outcome plan = send(true);
    if (dryRun || !plan.changes) {
      return print(plan);
    }
    if (!consent.yes) {
      output.forPeople(spec, true).ifPresent(to -> plan.lines.forEach(to::println));
    }
    return consent.isGiven(spec, action) ? print(send(false)) : 1;
  }

  private int print(Outcome outcome) {
    printResult(outcome.json.put("dryRun", dryRun), outcome.lines.toArray(String[]::new));
    return 0;
  }
}
