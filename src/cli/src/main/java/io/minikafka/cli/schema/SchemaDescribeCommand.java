package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaServiceDescribeResponse;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "describe",
    description = "Show a version of a subject, by default the latest.",
    footer = {
      "",
      "Examples:",
      "  minikafka schema describe orders-value",
      "  minikafka schema describe orders-value 2"
    })
final class SchemaDescribeCommand extends AdminCommand {
  @Mixin VersionParameters given;

  @Override
  public Integer call() throws IOException {
    var schema = given.describe(admin);
    if (output.isJson()) {
      json(schema).print();
      return 0;
    }
    var facts =
        new Table("subject", schema.getSubject().getName())
            .row("version", schema.getVersion())
            .row("id", schema.getId())
            .row("type", schema.getType())
            .row(
                "compatibility",
                schema.getCompatibility().isEmpty() ? "-" : schema.getCompatibility())
            .row(
                "versions",
                schema.getVersionsList().stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(", ")));
    schema.getReferencesList().forEach(one -> facts.row("reference", SchemaInput.text(one)));
    facts.print(out());
    out().println();
    schema.getText().lines().forEach(out()::println);
    return 0;
  }

  static JsonObject json(SchemaServiceDescribeResponse schema) {
    return new JsonObject()
        .put("subject", schema.getSubject().getName())
        .put("version", schema.getVersion())
        .put("id", schema.getId())
        .put("type", schema.getType())
        .putNonEmpty("compatibility", schema.getCompatibility())
        .put("versions", schema.getVersionsList())
        .put(
            "references",
            schema.getReferencesList(),
            one ->
                new JsonObject()
                    .put("name", one.getName())
                    .put("subject", one.getSubject())
                    .put("version", one.getVersion()))
        .put("text", schema.getText());
  }
}
