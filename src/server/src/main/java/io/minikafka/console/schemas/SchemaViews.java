package io.minikafka.console.schemas;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.SchemaReference;
import io.minikafka.admin.v1.SchemaServiceDescribeRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeResponse;
import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.minikafka.admin.v1.SchemaServiceListRequest;
import io.minikafka.admin.v1.SchemaSubject;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.TopicViews;
import io.minikafka.console.view.Urls;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The subjects of the registry, and one version of a subject. */
public final class SchemaViews {
  static final Url SCHEMAS = Url.of("schemas");
  private static final Url SUBJECT = Url.of("schemas/subject");

  private SchemaViews() {}

  /** Chooses the version and the one to compare it with. */
  record Picker(Url action, String subject, List<Field> fields) implements Block {
    @Override
    public String template() {
      return "schema-picker";
    }
  }

  public static boolean meansNoRegistry(StatusRuntimeException failure) {
    return CallFailedException.brokersReason(failure).equals("NO_REGISTRY");
  }

  public static String type(SchemaServiceDescribeResponse schema) {
    return type(schema.getType());
  }

  private static String type(String name) {
    return switch (name) {
      case "AVRO" -> "Avro";
      case "PROTOBUF" -> "Protobuf";
      case "JSON" -> "JSON Schema";
      default -> name;
    };
  }

  public static Page list(Request request) {
    Page page = new Page("Schemas");
    return fill(page, () -> addSubjects(page, request));
  }

  private static void addSubjects(Page page, Request request) {
    var listing =
        SchemaServiceGrpc.newBlockingStub(request.admin())
            .list(SchemaServiceListRequest.getDefaultInstance());
    Set<String> topics = TopicViews.names(request);
    var table =
        new Table<>("subjects", listing.getSubjectsList())
            .text("Subject", it -> Cell.text(it.getName()).linkedTo(url(it.getName(), 0)))
            .text("Topic", it -> topic(request, it, topics));
    if (listing.getBuiltIn()) {
      page.action(Link.action("Register schema", SchemaActions.REGISTER).primary());
      // An outside registry would need two requests for each row.
      table =
          table
              .text("Format", it -> Cell.text(type(it.getType())))
              .number("Version", it -> Cell.id(it.getVersion()))
              .text("Compatibility", it -> Cell.text(it.getCompatibility()))
              .minor();
    }
    page.add(
        table
            .ifEmpty("Serializers register a subject when they write their first record.")
            .paged(request.url()));
  }

  /** The console's error page would blame the broker for a problem of the registry. */
  private static Page fill(Page page, Runnable content) {
    try {
      content.run();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION
          || CallFailedException.brokersReason(e).equals("REGISTRY_UNAVAILABLE")) {
        page.add(new Alert(Tone.BAD, Problem.of(e).message()));
      } else {
        throw e;
      }
    }
    return page;
  }

  static Url url(String subject, int version) {
    return SUBJECT.with("subject", subject).with("version", version == 0 ? "" : version);
  }

  /** A subject can outlive its topic, or be registered before it. */
  private static Cell topic(Request request, SchemaSubject subject, Set<String> existing) {
    String name = subject.getTopic();
    if (!existing.contains(name)) {
      return Cell.text(name).when(name.matches("[\\w.-]+"));
    }
    Url records = Urls.topic(name, "/records");
    return Cell.text(name)
        .linkedTo(request.offers().includes(records) ? records : Urls.topic(name, ""));
  }

  public static Page subject(Request request) {
    Page page = new Page(request.query("subject")).under("Schemas", SCHEMAS);
    return fill(page, () -> addVersion(page, request));
  }

  private static void addVersion(Page page, Request request) {
    SchemaServiceDescribeResponse schema = describe(request, version(request, "version").orElse(0));
    List<Integer> versions = schema.getVersionsList().reversed();
    page.add(
        Facts.tiles()
            .add("Type", Cell.text(type(schema)))
            .add(
                "Version",
                Cell.id(schema.getVersion()),
                versions.indexOf(schema.getVersion()) == 0 ? "latest" : "")
            .add("Schema ID", Cell.id(schema.getId()))
            .add(
                "Compatibility",
                Cell.text(schema.getCompatibility()).when(!schema.getCompatibility().isEmpty()))
            .add("Topic", topic(request, schema.getSubject(), TopicViews.names(request))));
    if (schema.getBuiltIn()) {
      SchemaActions.offer(page, request, schema.getVersion());
    }
    if (versions.size() > 1) {
      page.add(picker(request, schema.getVersion(), versions));
    }
    version(request, "against")
        .or(() -> versions.stream().filter(one -> one < schema.getVersion()).findFirst())
        .ifPresent(other -> page.add(SchemaListing.changes(describe(request, other), schema)));
    page.add(SchemaListing.of(schema));
    if (schema.getReferencesCount() > 0) {
      page.add(references(schema.getReferencesList()));
    }
  }

  private static Optional<Integer> version(Request request, String parameter) {
    return Optional.of(request.query(parameter))
        .filter(text -> !text.isEmpty())
        .map(text -> Request.smallNumber("The version", text));
  }

  static SchemaServiceDescribeResponse describe(Request request, int version) {
    return SchemaServiceGrpc.newBlockingStub(request.admin())
        .describe(
            SchemaServiceDescribeRequest.newBuilder()
                .setSubject(request.query("subject"))
                .setVersion(version)
                .build());
  }

  private static Picker picker(Request request, int shown, List<Integer> versions) {
    Field version = Field.select("version", "Version").filledWith(shown);
    Field against =
        Field.select("against", "Compare with")
            .option("", "The version before")
            .filledWith(request.query("against"));
    for (int one : versions) {
      version.option(Integer.toString(one), "Version " + one);
      against.option(Integer.toString(one), "Version " + one);
    }
    return new Picker(SUBJECT, request.query("subject"), List.of(version, against));
  }

  private static Block references(List<SchemaReference> references) {
    return new Table<>("references", references)
        .title("References")
        .text("Name", it -> Cell.code(it.getName()))
        .text(
            "Subject",
            it -> Cell.text(it.getSubject()).linkedTo(url(it.getSubject(), it.getVersion())))
        .number("Version", it -> Cell.id(it.getVersion()))
        .first(references.size());
  }
}
