package io.minikafka.console.schemas;

import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.admin.v1.SchemaServiceDeleteRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigResponse;
import io.minikafka.admin.v1.SchemaServiceDescribeResponse;
import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.schema.SchemaClient;
import io.minikafka.cli.schema.SchemaInput;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Url;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** Checks, registers and deletes schemas, and sets a subject's compatibility level. */
public final class SchemaActions {
  static final Url REGISTER = Url.of("schemas/register");

  private SchemaActions() {}

  private static SchemaServiceGrpc.SchemaServiceBlockingStub service(Request request) {
    return SchemaServiceGrpc.newBlockingStub(request.admin());
  }

  private static boolean mayRegister(Request request, String subject) {
    return request.offers().allows(SchemaServiceRegisterRequest.newBuilder().setSubject(subject));
  }

  static void offer(Page page, Request request, int version) {
    String subject = request.query("subject");
    String label = mayRegister(request, subject) ? "New version" : "Check a schema";
    page.action(Link.action(label, REGISTER.with("subject", subject)).primary());
    page.action(
        Link.action("Set compatibility", Url.of("schemas/compatibility").with("subject", subject)));
    Url deletion = Url.of("schemas/delete").with("subject", subject).with("version", version);
    if (request.offers().includes(deletion) && isDeletable(request, subject, version)) {
      page.action(Link.action("Delete", deletion).dangerous());
    }
  }

  /** The registry keeps a version that another schema refers to, and all of a read-only subject. */
  private static boolean isDeletable(Request request, String subject, int version) {
    var trial = SchemaServiceDeleteRequest.newBuilder().setSubject(subject).setVersion(version);
    try {
      var _ = service(request).delete(trial.setValidateOnly(true).build());
      return true;
    } catch (StatusRuntimeException _) {
      return false;
    }
  }

  private static Url origin(Request request) {
    return request.query("subject").isEmpty()
        ? SchemaViews.SCHEMAS
        : SchemaViews.url(request.query("subject"), 0);
  }

  public static Dialog askRegister(Request request) {
    String subject = request.query("subject");
    var latest =
        subject.isEmpty()
            ? SchemaServiceDescribeResponse.getDefaultInstance()
            : SchemaViews.describe(request, 0);
    return new Dialog("Register a schema", origin(request))
        .add(
            Field.text("subject", "Subject")
                .filledWith(subject)
                .mandatory()
                .explained("Serializers use TOPIC-value and TOPIC-key."))
        .add(
            Field.select("type", "Type")
                .option("", "Detect")
                .option("AVRO", "Avro")
                .option("PROTOBUF", "Protobuf")
                .option("JSON", "JSON Schema")
                .filledWith(latest.getType()))
        .add(Field.lines("schema", "Schema").filledWith(SchemaListing.text(latest)).mandatory())
        .add(
            Field.lines("references", "References")
                .filledWith(
                    latest.getReferencesList().stream()
                        .map(SchemaInput::text)
                        .collect(Collectors.joining("\n")))
                .explained("One per line, as NAME=SUBJECT or NAME=SUBJECT@VERSION."))
        .submit("Check");
  }

  public static Response register(Request request) {
    String subject = request.field("subject").strip();
    SchemaDefinition schema = definition(request);
    if (!request.isConfirmed()) {
      return check(request, subject, schema);
    }
    SchemaVersion stored =
        service(request)
            .register(
                SchemaServiceRegisterRequest.newBuilder()
                    .setSubject(subject)
                    .setSchema(schema)
                    .build())
            .getRegistered();
    return new Response.Redirect(
        SchemaViews.url(subject, stored.getVersion()),
        "Registered version %d with ID %d.".formatted(stored.getVersion(), stored.getId()));
  }

  private static SchemaDefinition definition(Request request) {
    try {
      return SchemaInput.definition(
              request.field("type"), "the schema", request.field("schema").replace("\r\n", "\n"))
          .addAllReferences(
              request
                  .field("references")
                  .lines()
                  .filter(line -> !line.isBlank())
                  .map(SchemaInput::reference)
                  .toList())
          .build();
    } catch (IOException | IllegalArgumentException e) {
      throw Request.invalid(String.valueOf(e.getMessage()));
    }
  }

  private static Dialog check(Request request, String subject, SchemaDefinition schema) {
    var result =
        service(request)
            .verify(
                SchemaServiceVerifyRequest.newBuilder()
                    .setSubject(subject)
                    .setSchema(schema)
                    .build());
    var dialog = new Dialog("Schema for " + subject, origin(request)).review(request.form());
    if (result.hasRegistered()) {
      return dialog.text(
          "It is already registered as version %d.".formatted(result.getRegistered().getVersion()));
    }
    if (result.getIncompatibilitiesCount() > 0) {
      dialog.error("The schema is not %s compatible.".formatted(result.getCompatibility()));
      result.getIncompatibilitiesList().forEach(one -> dialog.text(SchemaClient.line(one)));
      return dialog;
    }
    dialog.text(
        result.getLatestVersion() == 0
            ? "The %s schema is valid. The subject has no version to compare it with."
                .formatted(schema.getType())
            : "The schema can follow version %d at the level %s."
                .formatted(result.getLatestVersion(), result.getCompatibility()));
    return mayRegister(request, subject) ? dialog.submit("Register") : dialog;
  }

  public static Dialog askLevel(Request request) {
    String subject = request.query("subject");
    Field level =
        Field.select("level", "Compatibility")
            .option(
                "", "Default (%s)".formatted(config(request, "").getEffective().getCompatibility()))
            .filledWith(config(request, subject).getOwn().getCompatibility())
            .explained(
                "BACKWARD: a new schema reads the previous version's records. FORWARD: the reverse. FULL: both. TRANSITIVE: for all versions.");
    for (String name : List.of("BACKWARD", "FORWARD", "FULL")) {
      level.option(name, name).option(name + "_TRANSITIVE", name + "_TRANSITIVE");
    }
    level.option("NONE", "NONE");
    return new Dialog("Compatibility of " + subject, origin(request))
        .add(level)
        .submit("Set compatibility");
  }

  private static SchemaServiceDescribeConfigResponse config(Request request, String subject) {
    return service(request)
        .describeConfig(
            SchemaServiceDescribeConfigRequest.newBuilder().setSubject(subject).build());
  }

  public static Response setLevel(Request request) {
    var _ =
        service(request)
            .updateConfig(
                SchemaClient.levelChange(request.query("subject"), request.field("level")).build());
    return new Response.Redirect(origin(request), "Set the compatibility level.");
  }

  public static Dialog askDelete(Request request) {
    var shown =
        SchemaViews.describe(request, Request.smallNumber("The version", request.query("version")));
    int version = shown.getVersion();
    var delete =
        SchemaServiceDeleteRequest.newBuilder()
            .setSubject(request.query("subject"))
            .addAllExpectedVersions(shown.getVersionsList());
    return new Dialog("Delete from %s?".formatted(request.query("subject")), origin(request))
        .add(
            Field.select("versions", "Delete")
                .option(Integer.toString(version), "Version " + version)
                .option("0", "All versions (%d)".formatted(shown.getVersionsCount())))
        .text(
            "Records with a deleted schema still decode. New schemas are no longer checked against it.")
        .previewed(delete.build())
        .destroy("Delete schema");
  }

  public static Response delete(Request request) {
    String subject = request.query("subject");
    var deleted =
        service(request)
            .delete(
                request.previewed(SchemaServiceDeleteRequest.parser()).toBuilder()
                    .setVersion(Request.smallNumber("The version", request.field("versions")))
                    .build());
    return new Response.Redirect(
        SchemaViews.SCHEMAS,
        "Deleted %s of %s.".formatted(Counted.of(deleted.getVersionsCount(), "version"), subject));
  }
}
