package io.minikafka.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.StandardOutput;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "get",
    description = "Print only the text of a version, by default the latest.",
    footer = {"", "Examples:", "  minikafka schema get orders-value > order.avsc"})
final class SchemaGetCommand extends AdminCommand {
  @Mixin VersionParameters given;

  @Override
  public Integer call() throws IOException {
    var schema = given.describe(admin);
    if (output.isJson() || StandardOutput.reachesTerminal()) {
      printResult(
          SchemaDescribeCommand.json(schema), schema.getText().lines().toArray(String[]::new));
    } else {
      // Escapes, or the locale's encoding, would make the file another schema.
      System.out.writeBytes((schema.getText().stripTrailing() + "\n").getBytes(UTF_8));
    }
    return 0;
  }
}
