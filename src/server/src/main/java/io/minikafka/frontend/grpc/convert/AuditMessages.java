package io.minikafka.frontend.grpc.convert;

import com.google.protobuf.Timestamp;
import io.minikafka.admin.v1.AuditServiceListRequest;
import io.minikafka.admin.v1.AuditServiceListResponse;
import io.minikafka.audit.AuditAction;
import io.minikafka.audit.AuditEvent;
import io.minikafka.audit.AuditReader;
import io.minikafka.broker.api.Paging;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates the messages of the audit trail. */
public final class AuditMessages {
  private AuditMessages() {}

  public static CompletableFuture<Result<AuditServiceListResponse>> list(
      AuditReader reader, AuditServiceListRequest request) {
    String action = request.getAction();
    // A mistyped action would look like proof that nothing happened.
    if (!action.isEmpty()
        && Stream.of(AuditAction.values())
            .noneMatch(one -> (one.text() + ".").startsWith(action + "."))) {
      return Result.refusedFuture(
          Refusal.invalid(
              "action",
              "unknown action '%s'; see docs/reference/audit.md".formatted(Echo.of(action))));
    }
    var filter =
        new AuditReader.Filter(
            millis(request.getSince()), request.getUser(), request.getTopic(), action);
    // Without the time, because a relative one moves between pages.
    PageToken token = PageToken.of("AuditService/List", filter.user(), filter.topic(), action);
    return Paging.size(request.getPageSize())
        .compose(size ->
            token
                .name(request.getPageToken())
                .compose(from ->
                    reader
                        .list(filter, size, offsets(from))
                        .thenApply(page ->
                            Result.done(response(page, token, reader.audit().isEnabled())))));
  }

  private static long millis(Timestamp time) {
    return Math.clamp(time.getSeconds(), 0, Long.MAX_VALUE / 2000) * 1000
        + time.getNanos() / 1_000_000;
  }

  private static List<Long> offsets(String position) {
    return Stream.of(position.split(",", -1))
        .filter(text -> text.matches("[0-9]{1,18}"))
        .map(Long::valueOf)
        .toList();
  }

  private static AuditServiceListResponse response(
      AuditReader.Page page, PageToken token, boolean enabled) {
    var response =
        AuditServiceListResponse.newBuilder()
            .setNextPageToken(
                token.after(
                    page.next().stream().map(String::valueOf).collect(Collectors.joining(","))))
            .setEnabled(enabled)
            .addAllProblems(page.problems());
    for (AuditEvent event : page.events()) {
      response
          .addEventsBuilder()
          .setTime(BrokerMessages.timestamp(event.time()))
          .setUser(event.user())
          .setHost(event.host())
          .setClient(event.client())
          .setAction(event.action())
          .setResource(event.resource())
          .setResult(event.result())
          .setCount(event.count())
          .addAllTopics(event.topics())
          .putAllBefore(event.before())
          .putAllAfter(event.after())
          .putAllDetails(event.details());
    }
    return response.build();
  }
}
