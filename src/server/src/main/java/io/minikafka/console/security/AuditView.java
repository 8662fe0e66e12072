package io.minikafka.console.security;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.AuditEvent;
import io.minikafka.admin.v1.AuditServiceGrpc;
import io.minikafka.admin.v1.AuditServiceListRequest;
import io.minikafka.admin.v1.AuditServiceListResponse;
import io.minikafka.cli.option.TimeConverter;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.security.AuditText;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.text.Pasted;
import io.minikafka.text.Printable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists and filters the events of the audit trail, newest first. */
public final class AuditView {
  private static final Url AUDIT = Url.of("audit");
  private static final int PAGE_SIZE = 100;

  private AuditView() {}

  /**
   * @param results the events, or why the filter is invalid
   * @param newest null on the first page
   * @param older null on the last page
   */
  record Events(
      Url action, List<Field> fields, Block results, @Nullable Url newest, @Nullable Url older)
      implements Block {
    @Override
    public String template() {
      return "audit";
    }
  }

  public static Page show(Request request) {
    Page page = new Page("Audit");
    List<Field> fields =
        List.of(
            Field.time("since", "Since"),
            Field.text("user", "User"),
            Field.text("topic", "Topic"),
            Field.text("action", "Action").suggesting("topic.delete"));
    fields.forEach(field -> field.filledWith(request.query(field.name())));
    AuditServiceListResponse found;
    try {
      found = AuditServiceGrpc.newBlockingStub(request.admin()).list(query(request));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.INVALID_ARGUMENT) {
        throw e;
      }
      return page.add(
          new Events(AUDIT, fields, new Alert(Tone.BAD, Problem.of(e).message()), null, null));
    }
    if (!found.getEnabled()) {
      page.add(new Alert(Tone.WARNING, AuditText.OFF));
    }
    found
        .getProblemsList()
        .forEach(problem -> page.add(new Alert(Tone.BAD, "Events are missing: " + problem)));
    boolean filtered = fields.stream().anyMatch(field -> !field.value().isBlank());
    Url url = request.url();
    return page.add(
        new Events(
            AUDIT,
            fields,
            filtered && found.getEventsCount() == 0 ? noMatch(found) : table(found.getEventsList()),
            request.query("page").isEmpty() ? null : url.with("page", ""),
            found.getNextPageToken().isEmpty()
                ? null
                : url.with("page", found.getNextPageToken())));
  }

  private static AuditServiceListRequest query(Request request) {
    var query =
        AuditServiceListRequest.newBuilder()
            .setPageSize(PAGE_SIZE)
            .setPageToken(request.query("page"))
            .setUser(Pasted.trim(request.query("user")))
            .setTopic(Pasted.trim(request.query("topic")))
            .setAction(request.query("action").strip());
    String since = request.query("since").strip();
    if (!since.isEmpty()) {
      query.setSince(
          Formats.toProto(
              TimeConverter.read(since)
                  .orElseThrow(() ->
                      Request.invalid("Since is not a time; " + TimeConverter.ACCEPTED + "."))));
    }
    return query.build();
  }

  /** A request reads only a part of a long trail. */
  private static Block noMatch(AuditServiceListResponse found) {
    return new Table<>("matching events", List.of())
        .ifEmpty(
            found.getNextPageToken().isEmpty()
                ? "Change or clear the filter. A user or topic must match exactly."
                : "Press Older to search more of the trail.")
        .first(0);
  }

  private static Block table(List<AuditEvent> events) {
    return new Table<>("events", events)
        .text("Time", event -> Cell.time(event.getTime()))
        .text("User", event -> text(event.getUser()))
        .text("From", event -> Cell.code(Printable.of(event.getHost())))
        .minor()
        .text("Action", event -> Cell.code(event.getAction()))
        .text("Resource", event -> text(event.getResource()))
        .text(
            "Result",
            event ->
                Cell.badge(
                    AuditText.result(event),
                    event.getResult().equals("ok") ? Tone.NEUTRAL : Tone.BAD))
        .text("Details", event -> text(AuditText.details(event)))
        .minor()
        .ifEmpty("Changes, logins and searches appear here.")
        .first(PAGE_SIZE);
  }

  /** Invisible characters could make one name look like another. */
  private static Cell text(String text) {
    return Cell.text(Printable.of(text));
  }
}
