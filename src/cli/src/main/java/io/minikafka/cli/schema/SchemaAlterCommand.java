package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaConfig;
import io.minikafka.admin.v1.SchemaServiceUpdateConfigRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "alter",
    description = "Set the compatibility level or mode of a subject, or the defaults.",
    footer = {
      "",
      "Examples:",
      "  minikafka schema alter orders-value --compatibility full-transitive",
      "  minikafka schema alter orders-value --reset compatibility",
      "  minikafka schema alter --default --mode readonly"
    })
final class SchemaAlterCommand extends ChangeCommand {
  @Parameters(arity = "0..1", paramLabel = "SUBJECT", description = "Subject name.")
  String subject = "";

  @Option(names = "--default", description = "Change the defaults of all subjects.")
  boolean isDefault;

  @Option(
      names = "--compatibility",
      paramLabel = "LEVEL",
      description = "none, backward, forward or full; the last three also with -transitive.")
  String level = "";

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = "readwrite, readonly, readonly-override or import.")
  String mode = "";

  @Option(
      names = "--normalize",
      arity = "1",
      paramLabel = "true|false",
      description = "Whether to normalize every new schema.")
  @Nullable Boolean normalize;

  @Option(
      names = "--validate-new-schemas",
      arity = "1",
      paramLabel = "true|false",
      description = "Whether new Avro schemas need valid names and defaults.")
  @Nullable Boolean validateNewSchemas;

  @Option(
      names = "--reset",
      split = ",",
      paramLabel = "CONFIG",
      description = "Return compatibility, mode, normalize or validate-new-schemas to its default.")
  List<String> reset = List.of();

  @Option(names = "--force", description = "Enter import mode although there are schemas.")
  boolean force;

  @Override
  public Integer call() throws IOException {
    if (isDefault != subject.isEmpty()) {
      throw usageError("give either a subject or --default");
    }
    var set =
        SchemaConfig.newBuilder()
            .setCompatibility(SchemaInput.constant(level))
            .setMode(SchemaInput.constant(mode));
    Optional.ofNullable(normalize).ifPresent(set::setNormalize);
    Optional.ofNullable(validateNewSchemas).ifPresent(set::setValidateNewSchemas);
    List<String> changes = new ArrayList<>();
    set.getAllFields()
        .forEach((field, value) -> changes.add(field.getName().replace('_', '-') + " " + value));
    reset.forEach(name -> changes.add(name + " (default)"));
    if (changes.isEmpty()) {
      throw usageError(
          "give --compatibility, --mode, --normalize, --validate-new-schemas or --reset");
    }
    new SchemaClient(admin)
        .update(
            SchemaServiceUpdateConfigRequest.newBuilder()
                .setSubject(subject)
                .setSet(set)
                .addAllReset(reset.stream().map(name -> name.replace('-', '_')).toList())
                .setForce(force)
                .setValidateOnly(dryRun));
    printResult(
        new JsonObject()
            .putNonEmpty("subject", subject)
            .put("set", SchemaConfigsCommand.json(set.build()))
            .put("reset", reset)
            .put("dryRun", dryRun),
        "%s %s: %s"
            .formatted(
                dryRun ? "would update" : "updated",
                isDefault ? "the defaults" : subject,
                String.join(", ", changes)));
    return 0;
  }
}
