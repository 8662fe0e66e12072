package io.minikafka.console.records;

import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.AppendedRecord;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.Partitioner;
import io.minikafka.admin.v1.RecordLocation;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.RecordServiceProduceResponse;
import io.minikafka.cli.option.PartitionerOption;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.console.view.TopicViews;
import io.minikafka.console.view.Urls;
import io.minikafka.serde.ClientHash;
import io.minikafka.serde.DeadLetters;
import io.minikafka.serde.Role;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Produces a new or edited record, and resends a stored one. */
final class ProduceActions {
  private static final String JOB_KEY =
      "It names the job, and replaces a waiting job of that name.";
  private static final String SAME_PARTITION = "With another topic or key, the key decides.";
  private static final String SHOWN = "effects";

  private ProduceActions() {}

  /** With the address of a record, the form starts as a copy of it. */
  static Dialog askProduce(Request request) {
    String topicId =
        request.query("offset").isEmpty() ? "" : TopicViews.id(request, request.name());
    Optional<FoundRecord> original = original(request);
    Optional<String> origin = original.flatMap(record -> origin(request, record));
    String topic = origin.orElse(request.name());
    var key = new FieldInput(Role.KEY, original);
    var value = new FieldInput(Role.VALUE, original);
    FieldInput.Registered keySchema = key.lookUp(request, topic);
    FieldInput.Registered valueSchema = value.lookUp(request, topic);

    boolean isJob = isSchedule(request);
    boolean isNewJob = isJob && original.isEmpty();
    String title =
        original
            .map(it -> isJob ? "Edit the job" : "Edit a copy of offset " + it.getOffset())
            .orElse((isJob ? "Add a job to " : "Produce to ") + topic);
    Dialog dialog = new Dialog(title, back(request));
    if (valueSchema.problem().isEmpty()) {
      value.decodeError().ifPresent(text -> dialog.add(new Alert(Tone.WARNING, text)));
    } else {
      dialog.add(new Alert(Tone.WARNING, "Schemas are not available. " + valueSchema.problem()));
    }
    if (original.isEmpty()) {
      DueTime.scheduleHint(request).ifPresent(dialog::add);
    }
    original.ifPresent(_ -> dialog.add(topicField(request, origin)));
    dialog.add(isJob ? key.text().suggesting("").explained(JOB_KEY) : key.text()).add(value.text());
    DueTime.produceField(request, original).ifPresent(dialog::add);
    dialog
        .add(
            Field.lines("headers", "Headers")
                .suggesting("One per line: name=value")
                .filledWith(original.map(it -> HeaderLines.format(it.getHeadersList())).orElse("")))
        .add(key.format(keySchema))
        .add(value.format(valueSchema));
    if (!isNewJob) {
      boolean staysInTopic = original.isPresent() && origin.isEmpty();
      dialog
          .add(
              Field.text("to-partition", "Partition")
                  .suggesting(staysInTopic ? "Same" : "By key")
                  .explained(staysInTopic ? SAME_PARTITION : ""))
          .add(partitionerField());
    }
    if (valueSchema.hasRegistry()) {
      Stream.of(key, value).flatMap(input -> input.subjectFields().stream()).forEach(dialog::add);
    }
    return dialog.carry(Dialog.TOPIC_ID, topicId).submit(isNewJob ? "Add job" : "Produce");
  }

  private static Optional<FoundRecord> original(Request request) {
    if (request.query("offset").isEmpty()) {
      return Optional.empty();
    }
    FoundRecord record = RecordAddress.of(request).load(request);
    if (!RecordDetail.isEditable(record)) {
      throw Request.invalid(RecordDetail.TOO_LARGE);
    }
    return Optional.of(record);
  }

  /** The topic that a dead-letter record came from. A job would run there at once. */
  private static Optional<String> origin(Request request, FoundRecord record) {
    if (isSchedule(request)) {
      return Optional.empty();
    }
    return record.getHeadersList().reversed().stream()
        .filter(header -> DeadLetters.TOPIC_HEADERS.contains(header.getKey()))
        .map(header -> header.getValue().getText())
        .filter(topic -> !topic.isEmpty())
        .findFirst()
        .filter(topic -> mayWrite(request, topic));
  }

  private static boolean mayWrite(Request request, String topic) {
    return request.offers().allows(RecordServiceProduceRequest.newBuilder().setTopic(topic));
  }

  private static boolean isSchedule(Request request) {
    return ScheduleViews.find(request, request.name()).isPresent();
  }

  /** It is empty if a copy to the obvious topic would be refused. */
  private static Field topicField(Request request, Optional<String> origin) {
    Field field = Field.text("to-topic", "Topic").mandatory();
    if (origin.isPresent()) {
      return field
          .filledWith(origin.get())
          .explained("The record's headers say that it came from there.");
    }
    if (!mayWrite(request, request.name())) {
      return field;
    }
    return whyNotRescheduled(request)
        .map(field::explained)
        .orElseGet(() -> field.filledWith(request.name()));
  }

  static Field partitionerField() {
    Field select = Field.select("partitioner", "Partitioner").option("", "As the topic's keys");
    for (ClientHash hash : ClientHash.values()) {
      select.option(hash.label(), hash.label() + " (" + hash.clients + ")");
    }
    return select;
  }

  static Partitioner partitioner(Request request) {
    String label = request.field("partitioner");
    var hash = Stream.of(ClientHash.values()).filter(one -> one.label().equals(label)).findAny();
    if (hash.isEmpty() && !label.isEmpty()) {
      throw Request.invalid("Choose a partitioner from the list.");
    }
    return PartitionerOption.overGrpc(hash.orElse(null));
  }

  /** Only a job that waits can be copied within its schedule. */
  private static Optional<String> whyNotRescheduled(Request request) {
    if (!isSchedule(request)) {
      return Optional.empty();
    }
    var copy =
        RecordServiceProduceRequest.newBuilder()
            .setTopic(request.name())
            .setResend(RecordAddress.of(request).location(""));
    try {
      var _ = call(request, copy.setValidateOnly(true));
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      return Optional.of(Problem.of(e).message());
    }
  }

  /** Someone who came from a stuck group returns to the record, to skip it. */
  private static Url back(Request request) {
    if (!request.query("group").isEmpty()) {
      return RecordAddress.of(request).url("/detail", request);
    }
    return isSchedule(request)
        ? ScheduleViews.home(request, request.name())
        : Urls.topic(request.name(), "/records");
  }

  static Response produce(Request request) {
    Optional<FoundRecord> original = original(request);
    var produce = to(request);
    produce.getRecordBuilder().addAllHeaders(HeaderLines.parse(request.field("headers")));
    var key = new FieldInput(Role.KEY, original);
    key.addTo(produce, request);
    if (!produce.hasPartition()
        && produce.getTopic().equals(request.name())
        && request.field("key").equals(key.text().value())) {
      original.ifPresent(record -> produce.setPartition(record.getPartition()));
    }
    new FieldInput(Role.VALUE, original).addTo(produce, request);
    DueTime.addTo(produce, request);
    original.ifPresent(_ -> produce.setEditOf(shownRecord(request)));
    return reviewOrSend(request, produce.build(), original);
  }

  /** A review is repeated if the record would now do something else to a schedule's jobs. */
  private static Response reviewOrSend(
      Request request, RecordServiceProduceRequest produce, Optional<FoundRecord> original) {
    Optional<NewJob> job =
        ScheduleViews.find(request, produce.getTopic())
            .map(_ -> new NewJob(request, produce, original));
    List<String> warnings =
        call(request, produce.toBuilder().setValidateOnly(true)).getWarningsList();
    List<String> effects = job.map(NewJob::warnings).orElse(List.of());
    String shown = String.join(" ", effects);
    boolean isReviewed = request.isConfirmed() && request.field(SHOWN).equals(shown);
    if (isReviewed || (warnings.isEmpty() && effects.isEmpty())) {
      return send(request, produce, job);
    }
    Dialog review =
        new Dialog(job.isPresent() ? "Send this job?" : "Produce this record?", back(request));
    Stream.concat(effects.stream(), warnings.stream()).map(Alert::warning).forEach(review::add);
    return review
        .text(
            warnings.isEmpty() ? "" : "Go back to change it, or to choose a schema as its format.")
        .review(request.form())
        .carry(SHOWN, shown)
        .destroy(job.isPresent() ? "Send anyway" : "Produce anyway");
  }

  static Dialog askResend(Request request) {
    RecordAddress address = RecordAddress.of(request);
    String topicId = TopicViews.id(request, address.topic());
    FoundRecord record = address.load(request);
    Dialog dialog =
        new Dialog("Resend offset " + address.offset(), address.url("/detail", request))
            .text(
                "Appends an exact copy of its key, value and headers. "
                    + DueTime.ofCopies(request));
    if (isSchedule(request)) {
      dialog.add(Facts.list("").add("Due time", RecordRow.time(record)));
    }
    RecordDetail.uncommitted(record).ifPresent(dialog::add);
    return dialog
        .add(topicField(request, origin(request, record)))
        .add(
            Field.text("to-partition", "Partition")
                .explained("By default it keeps its partition; in another topic its key decides."))
        .add(partitionerField())
        .carry(Dialog.TOPIC_ID, topicId)
        .submit("Resend");
  }

  static Response resend(Request request) {
    var produce = to(request).setResend(shownRecord(request)).build();
    return ScheduleViews.find(request, produce.getTopic()).isPresent()
        ? reviewOrSend(request, produce, Optional.of(RecordAddress.of(request).load(request)))
        : send(request, produce, Optional.empty());
  }

  private static RecordLocation shownRecord(Request request) {
    return RecordAddress.of(request).location(request.field(Dialog.TOPIC_ID));
  }

  private static RecordServiceProduceRequest.Builder to(Request request) {
    var produce =
        RecordServiceProduceRequest.newBuilder()
            .setPartitioner(partitioner(request))
            .setFollowTopicHash(request.field("partitioner").isEmpty())
            .setTopic(request.form().getOrDefault("to-topic", request.name()).strip());
    if (!request.field("to-partition").isBlank()) {
      produce.setPartition(Request.smallNumber("The partition", request.field("to-partition")));
    }
    return produce;
  }

  private static RecordServiceProduceResponse call(
      Request request, RecordServiceProduceRequest.Builder produce) {
    return RecordServiceGrpc.newBlockingStub(request.admin()).produce(produce.build());
  }

  /** Returns to the topic that the visitor came from, who may be unable to read the other. */
  private static Response send(
      Request request, RecordServiceProduceRequest produce, Optional<NewJob> job) {
    RecordServiceProduceResponse response = call(request, produce.toBuilder());
    AppendedRecord done = response.getRecord();
    String appended =
        "Appended to %s, partition %d, at offset %d."
            .formatted(produce.getTopic(), done.getPartition(), done.getOffset());
    return new Response.Redirect(back(request), job.map(NewJob::notice).orElse(appended))
        .warnings(request.isConfirmed() ? List.of() : response.getWarningsList());
  }
}
