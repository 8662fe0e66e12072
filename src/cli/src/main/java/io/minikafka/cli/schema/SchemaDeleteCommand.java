package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaServiceDeleteRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "delete",
    description = "Delete one version of a subject, or all of them.",
    footer = {
      "",
      "Records still decode after this soft deletion. --permanent then removes the schema.",
      "",
      "Examples:",
      "  minikafka schema delete orders-value 3",
      "  minikafka schema delete orders-value --permanent --yes"
    })
final class SchemaDeleteCommand extends ChangeCommand {
  @Mixin VersionParameters given;

  @Option(
      names = "--permanent",
      description = "Remove what is already soft-deleted. Its records may become unreadable.")
  boolean permanent;

  @Mixin ConsentOption consent;

  private List<Integer> shown = List.of();

  @Override
  public Integer call() throws IOException {
    if (!dryRun && !consent.yes) {
      shown = delete(true);
      String found = inWords(shown);
      output.forPeople(spec, true).ifPresent(to -> to.println("would delete " + found));
      if (!consent.isGiven(
          spec, "delete " + found + (permanent ? ", whose records may become unreadable" : ""))) {
        return 1;
      }
    }
    List<Integer> versions = delete(dryRun);
    printResult(
        new JsonObject()
            .put("subject", given.subject)
            .put("versions", versions)
            .put("permanent", permanent)
            .put("dryRun", dryRun),
        (dryRun ? "would delete " : "deleted ") + inWords(versions));
    return 0;
  }

  private List<Integer> delete(boolean validateOnly) throws IOException {
    return new SchemaClient(admin)
        .delete(
            SchemaServiceDeleteRequest.newBuilder()
                .setSubject(given.subject)
                .setVersion(given.version)
                .setPermanent(permanent)
                .addAllExpectedVersions(shown)
                .setValidateOnly(validateOnly));
  }

  private String inWords(List<Integer> versions) {
    return "%s of %s%s"
        .formatted(
            versions.size() == 1 ? "version " + versions.getFirst() : versions.size() + " versions",
            given.subject,
            permanent ? " permanently" : "");
  }
}
