package io.minikafka.cli.command;

import io.minikafka.cli.option.OutputOption;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that prints its result as text or, with {@code --output json}, as JSON. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class BaseCommand implements Callable<Integer> {
  @Mixin protected OutputOption output;
  @Spec protected CommandSpec spec;

  protected PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected PrintWriter err() {
    return spec.commandLine().getErr();
  }

  protected ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  protected void printResult(JsonObject json, String... lines) {
    if (output.isJson()) {
      json.print();
    } else {
      List.of(lines).forEach(out()::println);
    }
  }

  /** Prints one JSON object per item, or a table, or {@code ifEmpty} on standard error. */
  protected <T> void printList(
      List<T> items,
      Function<T, JsonObject> toJson,
      Function<List<T>, Table> toTable,
      String ifEmpty) {
    if (output.isJson()) {
      items.forEach(item -> toJson.apply(item).print());
    } else if (items.isEmpty()) {
      err().println(ifEmpty);
    } else {
      toTable.apply(items).print(out());
    }
  }
}
