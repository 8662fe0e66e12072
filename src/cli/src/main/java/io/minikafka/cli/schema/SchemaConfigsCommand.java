package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaConfig;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "configs",
    description = "Show the compatibility level and mode of a subject, or the defaults.",
    footer = {
      "",
      "Examples:",
      "  minikafka schema configs",
      "  minikafka schema configs orders-value"
    })
final class SchemaConfigsCommand extends AdminCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "SUBJECT",
      description = "Subject name. Default: the whole registry.")
  String subject = "";

  @Override
  public Integer call() throws IOException {
    var config = new SchemaClient(admin).config(subject);
    SchemaConfig effective = config.getEffective();
    SchemaConfig own = config.getOwn();
    if (output.isJson()) {
      new JsonObject()
          .putNonEmpty("subject", subject)
          .put("effective", json(effective))
          .put("own", json(own))
          .print();
    } else {
      new Table("CONFIG", "VALUE", "SOURCE")
          .row(
              "compatibility",
              effective.getCompatibility(),
              source(!own.getCompatibility().isEmpty()))
          .row("mode", effective.getMode(), source(!own.getMode().isEmpty()))
          .row("normalize", effective.getNormalize(), source(own.hasNormalize()))
          .row(
              "validate-new-schemas",
              !effective.hasValidateNewSchemas() || effective.getValidateNewSchemas(),
              source(own.hasValidateNewSchemas()))
          .print(out());
    }
    return 0;
  }

  private String source(boolean isOwn) {
    return !isOwn ? "default" : subject.isEmpty() ? "registry" : "subject";
  }

  static JsonObject json(SchemaConfig config) {
    return new JsonObject()
        .putNonEmpty("compatibility", config.getCompatibility())
        .putNonEmpty("mode", config.getMode())
        .putIf(config.hasNormalize(), "normalize", config.getNormalize())
        .putIf(
            config.hasValidateNewSchemas(), "validateNewSchemas", config.getValidateNewSchemas());
  }
}
