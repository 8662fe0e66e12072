package io.minikafka.cli.schema;

import io.minikafka.admin.v1.SchemaServiceListRequest;
import io.minikafka.admin.v1.SchemaSubject;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    description = "List subjects, or all their versions.",
    footer = {"", "Examples:", "  minikafka schema list", "  minikafka schema list --versions"})
final class SchemaListCommand extends AdminCommand {
  private static final String NONE = "there are no schemas";

  @Option(
      names = "--versions",
      description = "List each version with its ID, including soft-deleted ones.")
  boolean versions;

  @Override
  public Integer call() throws IOException {
    if (versions) {
      printList(
          new SchemaClient(admin).versions(false),
          one ->
              new JsonObject()
                  .put("subject", one.getSubject())
                  .put("version", one.getVersion())
                  .put("id", one.getId())
                  .put("deleted", one.getDeleted()),
          SchemaListCommand::versionTable,
          NONE);
    } else {
      printList(
          admin
              .schemas(stub -> stub.list(SchemaServiceListRequest.getDefaultInstance()))
              .getSubjectsList(),
          one ->
              new JsonObject().put("subject", one.getName()).putNonEmpty("topic", one.getTopic()),
          SchemaListCommand::subjectTable,
          NONE);
    }
    return 0;
  }

  private static Table subjectTable(List<SchemaSubject> subjects) {
    var table = new Table("SUBJECT", "TOPIC");
    subjects.forEach(
        one -> table.row(one.getName(), one.getTopic().isEmpty() ? "-" : one.getTopic()));
    return table;
  }

  private static Table versionTable(List<SchemaVersion> all) {
    var table = new Table("SUBJECT", "VERSION", "ID", "STATE");
    all.forEach(one ->
        table.row(
            one.getSubject(),
            one.getVersion(),
            one.getId(),
            one.getDeleted() ? "deleted" : "active"));
    return table;
  }
}
