package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyResponse;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "check",
    description = "Check that a schema is compatible with its subject, without registering it.",
    footer = {
      "",
      "The exit code is 3 if it is incompatible, and 1 if it is invalid or the check fails.",
      "",
      "Examples:",
      "  minikafka schema check orders-value order.avsc",
      "  minikafka schema check orders-value order.avsc --compatibility full-transitive"
    })
final class SchemaCheckCommand extends AdminCommand {
  private static final int INCOMPATIBLE = 3;

  @Mixin SchemaParameters given;

  @Option(
      names = "--compatibility",
      paramLabel = "LEVEL",
      description = "The level to check. Default: that of the subject.")
  String level = "";

  @Override
  public Integer call() throws IOException {
    var request =
        SchemaServiceVerifyRequest.newBuilder()
            .setSubject(given.subject)
            .setSchema(given.read())
            .setNormalize(given.normalize)
            .setCompatibility(SchemaInput.constant(level))
            .build();
    var result = admin.schemas(stub -> stub.verify(request));
    printResult(
        new JsonObject()
            .put("subject", given.subject)
            .put("compatibility", result.getCompatibility())
            .putIf(result.getLatestVersion() > 0, "latestVersion", result.getLatestVersion())
            .putIf(result.hasRegistered(), "version", result.getRegistered().getVersion())
            .put(
                "incompatibilities",
                result.getIncompatibilitiesList(),
                one -> new JsonObject().put("path", one.getPath()).put("reason", one.getReason())),
        Stream.concat(
                Stream.of(verdict(result)),
                result.getIncompatibilitiesList().stream()
                    .map(one -> "  " + SchemaClient.line(one)))
            .toArray(String[]::new));
    return result.getIncompatibilitiesCount() == 0 ? 0 : INCOMPATIBLE;
  }

  private String verdict(SchemaServiceVerifyResponse result) {
    if (result.hasRegistered()) {
      return "already registered as version %d of %s"
          .formatted(result.getRegistered().getVersion(), given.subject);
    }
    if (result.getLatestVersion() == 0) {
      return "valid; %s has no version to compare it with".formatted(given.subject);
    }
    return (result.getIncompatibilitiesCount() == 0
            ? "compatible with %s (%s)"
            : "incompatible with %s (%s):")
        .formatted(given.subject, result.getCompatibility());
  }
}
