package io.minikafka.console.records;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JsonField;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.SchemaServiceDescribeRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeResponse;
import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.schemas.SchemaViews;
import io.minikafka.console.ui.Field;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.serde.Role;
import java.util.List;
import java.util.Optional;

/** The key or the value in the produce form: its text and its format. */
final class FieldInput {
  // The formats. A Protobuf message type may follow LATEST after a colon.
  private static final String TEXT = "";
  private static final String HEX = "hex";
  private static final String SAME = "same";
  private static final String LATEST = "schema";
  private static final String SUBJECT = "subject";

  /** A schema id and its message indexes. */
  private static final int PREFIX_BYTES = 64;

  /** Longer JSON is not indented, so that the form stays within its limit. */
  private static final int MAX_INDENTED_CHARS = 64 << 10;

  private final Role role;
  private final boolean isKey;
  private final Optional<FoundRecord> record;
  private final Optional<RecordField> original;

  /**
   * What the registry has for a key or value.
   *
   * @param problem why it could not be asked; may be empty
   */
  record Registered(
      boolean hasRegistry, Optional<SchemaServiceDescribeResponse> latest, String problem) {}

  /**
   * @param record the one that is edited
   */
  FieldInput(Role role, Optional<FoundRecord> record) {
    this.role = role;
    this.isKey = role == Role.KEY;
    this.record = record;
    this.original =
        record
            .filter(it -> isKey ? it.hasKey() : it.hasValue())
            .map(it -> isKey ? it.getKey() : it.getValue());
  }

  /** The workers of a schedule's target read its jobs, so a schedule falls back to that subject. */
  Registered lookUp(Request request, String topic) {
    Registered own = describe(request, topic);
    return own.latest.isPresent() || !own.hasRegistry || !own.problem.isEmpty()
        ? own
        : ScheduleViews.find(request, topic)
            .map(Schedule::getTargetTopic)
            .filter(target -> !target.isEmpty())
            .map(target -> describe(request, target))
            .orElse(own);
  }

  private Registered describe(Request request, String topic) {
    var describe = SchemaServiceDescribeRequest.newBuilder().setSubject(role.subject(topic));
    try {
      var latest = SchemaServiceGrpc.newBlockingStub(request.admin()).describe(describe.build());
      return new Registered(true, Optional.of(latest), "");
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      boolean absent = code == Status.Code.NOT_FOUND || SchemaViews.meansNoRegistry(e);
      return new Registered(
          !SchemaViews.meansNoRegistry(e), Optional.empty(), absent ? "" : Problem.of(e).message());
    }
  }

  private String label() {
    return isKey ? "Key" : "Value";
  }

  Field text() {
    Field field =
        isKey ? Field.text("key", label()).suggesting("No key") : Field.lines("value", label());
    return field.filledWith(original.map(this::shown).orElse(""));
  }

  private static boolean isDecoded(RecordField field) {
    return !field.getSchema().isEmpty();
  }

  /** Browsers change the line endings in a text area. */
  private boolean isText(RecordField field) {
    return isKey
        ? HeaderLines.isOneLine(field)
        : FieldText.isText(field) && !field.getText().contains("\r");
  }

  private String shown(RecordField field) {
    if (!isDecoded(field)) {
      return isText(field) ? field.getText() : FieldText.hex(FoundRecords.bytes(field));
    }
    String indented = isKey ? field.getDecoded() : JsonLayout.indented(field.getDecoded());
    return indented.length() <= MAX_INDENTED_CHARS ? indented : field.getDecoded();
  }

  Field format(Registered registered) {
    Field select = Field.select(role + "-as", label() + " format");
    original
        .filter(FieldInput::isDecoded)
        .ifPresent(field -> select.option(SAME, field.getSchema()));
    registered.latest.ifPresent(latest -> addLatest(select, latest));
    if (!registered.problem.isEmpty()) {
      // A form that returns with an error must not fall back to plain text.
      select.option(LATEST, "Latest schema");
    }
    select.option(TEXT, "Text").option(HEX, "Hex");
    select.option(isKey ? "empty" : "null", isKey ? "Empty key" : "Null (tombstone)");
    if (registered.hasRegistry) {
      select.option(SUBJECT, "Another subject");
    }
    return select.filledWith(initialFormat(registered.latest.isPresent() ? LATEST : TEXT));
  }

  private static void addLatest(Field select, SchemaServiceDescribeResponse latest) {
    String version = ", latest (version " + latest.getVersion() + ")";
    List<String> types = latest.getMessageTypesList();
    select.option(
        LATEST, (types.isEmpty() ? SchemaViews.type(latest) : types.getFirst()) + version);
    types.stream().skip(1).forEach(type -> select.option(LATEST + ":" + type, type + version));
  }

  /** A stored field starts in the format that keeps its bytes, even if its topic has a schema. */
  private String initialFormat(String forNewRecord) {
    if (original.isEmpty()) {
      return record.isPresent() && !isKey ? "null" : forNewRecord;
    }
    RecordField field = original.get();
    if (isDecoded(field)) {
      return SAME;
    }
    return isKey && field.getSizeBytes() == 0 ? "empty" : isText(field) ? TEXT : HEX;
  }

  /** Shown only for another subject. */
  List<Field> subjectFields() {
    return List.of(
        Field.text(role + "-subject", label() + " subject")
            .explained("Its latest version is used.")
            .onlyIf(role + "-as", SUBJECT),
        Field.text(role + "-message", label() + " message type")
            .suggesting("For Protobuf; by default the first")
            .onlyIf(role + "-as", SUBJECT));
  }

  /** Why the original is shown as its bytes. */
  Optional<String> decodeError() {
    return original
        .map(RecordField::getDecodeError)
        .filter(reason -> !reason.isEmpty())
        .map(reason -> "The " + role + " is not decoded: " + reason + ".");
  }

  void addTo(RecordServiceProduceRequest.Builder produce, Request request) {
    String text = request.field(role.toString()).replace("\r\n", "\n");
    String format = request.field(role + "-as");
    if (format.equals("null") || format.equals("empty")) {
      if (!text.isEmpty()) {
        throw Request.invalid("Clear the %s, or choose another format for it.".formatted(role));
      }
      if (isKey) {
        set(produce, ByteString.EMPTY);
      }
    } else if (!isKey || !text.isEmpty()) {
      add(produce, request, format, text);
    }
  }

  private void add(
      RecordServiceProduceRequest.Builder produce, Request request, String format, String text) {
    if (format.equals(TEXT)) {
      set(produce, ByteString.copyFromUtf8(text));
    } else if (format.equals(HEX)) {
      set(produce, FieldText.parseHex("The " + role, text));
    } else if (format.equals(SAME) && text.equals(original.map(this::shown).orElse(null))) {
      // Equal JSON can have other bytes, and those decide a key's partition and compaction.
      set(produce, FoundRecords.bytes(original.orElseThrow()));
    } else if (isKey) {
      produce.setKeyJson(json(request, produce.getTopic(), format, text));
    } else {
      produce.setValueJson(json(request, produce.getTopic(), format, text));
    }
  }

  private void set(RecordServiceProduceRequest.Builder produce, ByteString bytes) {
    if (isKey) {
      produce.getRecordBuilder().setKey(bytes);
    } else {
      produce.getRecordBuilder().setValue(bytes);
    }
  }

  private JsonField json(Request request, String topic, String format, String text) {
    JsonField.Builder json = JsonField.newBuilder().setText(text);
    if (format.startsWith(LATEST) && ScheduleViews.find(request, topic).isPresent()) {
      lookUp(request, topic)
          .latest
          .ifPresent(it -> json.getSchemaBuilder().setSubject(it.getSubject().getName()));
    }
    if (format.equals(SUBJECT)) {
      String subject = request.field(role + "-subject").strip();
      if (subject.isEmpty()) {
        throw Request.invalid("Enter the subject of the " + role + ".");
      }
      json.getSchemaBuilder()
          .setSubject(subject)
          .setMessageType(request.field(role + "-message").strip());
    } else if (format.startsWith(LATEST + ":")) {
      json.getSchemaBuilder().setMessageType(format.substring(LATEST.length() + 1));
    } else if (format.equals(SAME) && !hasIdHeader()) {
      ByteString stored = original.map(FoundRecords::bytes).orElse(ByteString.EMPTY);
      json.getSchemaBuilder().setSameAs(stored.substring(0, Math.min(stored.size(), PREFIX_BYTES)));
    }
    original.filter(FieldInput::isDecoded).map(FoundRecords::bytes).ifPresent(json::setOriginal);
    return json.build();
  }

  private boolean hasIdHeader() {
    return record.stream()
        .flatMap(it -> it.getHeadersList().stream())
        .anyMatch(header -> header.getKey().equals(role.idHeader()));
  }
}
