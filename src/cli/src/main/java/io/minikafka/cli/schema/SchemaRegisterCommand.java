package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "register",
    description = "Add a schema to a subject, unless it is already there.",
    footer = {
      "",
      "Examples:",
      "  minikafka schema register orders-value order.avsc",
      "  minikafka schema register orders-value order.proto --reference money.proto=money@1"
    })
final class SchemaRegisterCommand extends ChangeCommand {
  @Mixin SchemaParameters given;

  @Override
  public Integer call() throws IOException {
    SchemaDefinition schema = given.read();
    var response =
        new SchemaClient(admin)
            .register(
                SchemaServiceRegisterRequest.newBuilder()
                    .setSubject(given.subject)
                    .setSchema(schema)
                    .setNormalize(given.normalize)
                    .setValidateOnly(dryRun));
    SchemaVersion stored = response.getRegistered();
    String verb =
        !response.getCreated() ? "already registered as" : dryRun ? "would register" : "registered";
    printResult(
        new JsonObject()
            .put("subject", given.subject)
            .put("version", stored.getVersion())
            .putIf(stored.getId() > 0, "id", stored.getId())
            .put("type", schema.getType())
            .put("created", response.getCreated())
            .put("dryRun", dryRun),
        "%s version %d of %s (%s%s)"
            .formatted(
                verb,
                stored.getVersion(),
                given.subject,
                schema.getType(),
                stored.getId() > 0 ? ", ID " + stored.getId() : ""));
    return 0;
  }
}
