package io.minikafka.console.records;

import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.SearchRange;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.cli.recordjson.RangeList;
import io.minikafka.cli.recordjson.ResendRun;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Resends all results of a search: it counts them, asks, and then sends them as a stream. */
final class ResendActions {
  /** The parameter with the ranges that an earlier attempt left. */
  private static final String RESUME = "resume";

  private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final int CALL_MINUTES = 2;

  private ResendActions() {}

  /**
   * @param status empty at the end
   */
  record Progress(boolean update, String status, List<Alert> results) implements Block {
    @Override
    public String template() {
      return "resend-progress";
    }
  }

  private static RecordQuery query(Request request) {
    return new RecordQuery(request.name(), request.url().with("live", ""));
  }

  private static Dialog dialog(Request request, String title) {
    return new Dialog(title, query(request).at("").with(RESUME, "").with("to-topic", ""));
  }

  static Dialog ask(Request request) {
    return dialog(request, "Resend records of " + request.name())
        .text(
            "Appends an exact copy of each committed record that the search %s, oldest first. %s"
                .formatted(
                    request.query(RESUME).isEmpty() ? "finds" : "has left",
                    DueTime.ofCopies(request)))
        .add(Field.text("to-topic", "To topic").mandatory().filledWith(request.query("to-topic")))
        .add(
            Field.text("to-partition", "Partition")
                .explained(
                    "By default each keeps its partition; in another topic its key decides."))
        .add(ProduceActions.partitionerField())
        .submit("Review");
  }

  private static RecordServiceResendRequest.Builder resend(Request request) {
    var search = query(request).request();
    if (!request.query(RESUME).isEmpty()) {
      try {
        search.clearRanges().addAllRanges(RangeList.parse(request.query(RESUME)));
      } catch (IllegalArgumentException e) {
        throw Request.invalid("The address is incomplete: " + e.getMessage());
      }
    }
    var resend =
        RecordServiceResendRequest.newBuilder()
            .setTopic(request.field("to-topic").strip())
            .setPartitioner(ProduceActions.partitioner(request))
            .setSearch(search);
    if (!request.field("to-partition").isBlank()) {
      resend.setPartition(Request.smallNumber("The partition", request.field("to-partition")));
    }
    return resend;
  }

  static Response review(Request request) {
    if (request.isConfirmed()) {
      var resend = request.previewed(RecordServiceResendRequest.parser());
      return dialog(request, "Resend records to " + resend.getTopic())
          .add(new Progress(false, "Starting…", List.of()))
          .carry("to-topic", request.field("to-topic"))
          .previewed(resend)
          .running(query(request).at("/resend-matches/run"));
    }
    var resend = resend(request);
    var topic =
        TopicServiceGrpc.newBlockingStub(request.admin())
            .describe(TopicServiceDescribeRequest.newBuilder().setName(request.name()).build());
    resend.setExpectedTopicId(topic.getTopic().getId());
    fixEnds(resend.getSearchBuilder(), topic.getPartitionsList());
    var trial = new ResendRun(resend.clone().setValidateOnly(true).build());
    var records = RecordServiceGrpc.newBlockingStub(request.admin());
    long startNanos = System.nanoTime();
    boolean more = true;
    while (more && System.nanoTime() - startNanos < COUNT_NANOS) {
      more = trial.step(records);
    }
    String count = (more ? "at least " : "") + Counted.grouped(trial.sent(), "record");
    Dialog review = dialog(request, "Resend %s to %s?".formatted(count, resend.getTopic()));
    trial.notes().stream().map(Alert::warning).forEach(review::add);
    if (trial.omittedJobs() > 0) {
      review.text(
          "This skips %s of delivered, cancelled or replaced jobs."
              .formatted(Counted.grouped(trial.omittedJobs(), "record")));
    }
    return review
        .text("The originals stay in %s. Copies cannot be taken back.".formatted(request.name()))
        .review(request.form())
        .previewed(resend.build())
        .destroy("Resend");
  }

  /** Ends the search where the partitions end now, so that it finds only what was counted. */
  private static void fixEnds(
      RecordServiceSearchRequest.Builder search, List<Partition> partitions) {
    if (search.getRangesCount() == 0) {
      partitions.forEach(one -> search.addRangesBuilder().setPartition(one.getPartition()));
    }
    for (SearchRange.Builder range : search.getRangesBuilderList()) {
      if (!range.hasToOffset() && range.getPartition() < partitions.size()) {
        long from = range.hasFromOffset() ? range.getFromOffset() : search.getFromOffset();
        range.setToOffset(Math.max(from, partitions.get(range.getPartition()).getHighWatermark()));
      }
    }
  }

  static Response run(Request request) {
    var run = new ResendRun(request.previewed(RecordServiceResendRequest.parser()));
    return new Response.Updates(page -> run(request, run, page));
  }

  private static void run(Request request, ResendRun run, Response.Sink page) throws IOException {
    var records = RecordServiceGrpc.newBlockingStub(request.admin());
    List<Alert> results = new ArrayList<>();
    try {
      do {
        String status = "Resent " + run.summary() + ".";
        page.send(new Progress(true, status, List.of()));
      } while (run.step(records.withDeadlineAfter(CALL_MINUTES, TimeUnit.MINUTES)));
      results.add(new Alert(Tone.GOOD, "Resent " + run.summary() + "."));
    } catch (StatusRuntimeException e) {
      Url rest = query(request).at("/resend-matches").with("to-topic", request.field("to-topic"));
      results.add(
          new Alert(
              Tone.BAD,
              "Stopped after resending " + run.summary() + ". " + Problem.of(e).message(),
              run.remaining().isEmpty()
                  ? null
                  : Link.to(
                      "Resend the rest", rest.with(RESUME, RangeList.format(run.remaining())))));
    }
    run.notes().stream().map(Alert::warning).forEach(results::add);
    page.send(new Progress(true, "", results));
  }
}
