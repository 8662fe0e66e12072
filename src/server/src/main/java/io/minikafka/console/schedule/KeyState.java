package io.minikafka.console.schedule;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.ScheduleServiceDescribeJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.cli.schedule.JobOutput;
import io.minikafka.console.http.Request;
import io.minikafka.console.records.DueTime;
import io.minikafka.console.records.JobStates;
import io.minikafka.console.records.RecordCells;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Url;
import io.minikafka.text.Pasted;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Shows what has become of the job whose key is the text of a search. */
record KeyState(Request request, ScheduledJobSearch query) {
  private static final int LOOKUP_MINUTES = 2;
  private static final String NO_MATCH = "No waiting job matches";
  private static final String SIMILAR = "The job with a similar key";

  /** Empty if the text is just a part of the jobs that were found. */
  Optional<Block> of(ByteString key, FoundJobs found) {
    JobStatus exact = lookUp(key);
    if (exact.getState() != JobState.JOB_STATE_NOT_FOUND) {
      String title = found.jobs().isEmpty() ? NO_MATCH : "The job with this key";
      return Optional.of(describe(title, request.query("q"), exact));
    }
    return similarKey(key)
        .filter(near -> found.jobs().stream().noneMatch(job -> job.getKey().getText().equals(near)))
        .map(near -> describe(SIMILAR, near, lookUp(ByteString.copyFromUtf8(near))))
        .or(() ->
            Optional.of(describe(NO_MATCH, request.query("q"), exact))
                .filter(_ -> found.jobs().isEmpty()));
  }

  private JobStatus lookUp(ByteString key) {
    var lookup = ScheduleServiceDescribeJobsRequest.newBuilder().setTopic(request.name());
    return ScheduleServiceGrpc.newBlockingStub(request.admin())
        .withDeadlineAfter(LOOKUP_MINUTES, TimeUnit.MINUTES)
        .describeJobs(lookup.addKeys(key).build())
        .getJobs(0);
  }

  /** The newest key that equals the text, except for letter case and the spaces around the text. */
  private Optional<String> similarKey(ByteString key) {
    String text = Pasted.trim(key.toStringUtf8());
    if (text.isEmpty() || !key.isValidUtf8()) {
      return Optional.empty();
    }
    var search =
        RecordServiceSearchRequest.newBuilder()
            .setTopic(request.name())
            .setKey(Match.newBuilder().setText(text).setWhole(true).setIgnoreCase(true))
            .setOrder(SearchOrder.SEARCH_ORDER_NEWEST_FIRST)
            .setSkipDecoding(true)
            .setMaxPayloadBytes(RecordCells.PAYLOAD_BYTES + 2 * key.size())
            .setMaxRecords(1);
    var all = RecordServiceSearchResponse.newBuilder();
    RecordServiceGrpc.newBlockingStub(request.admin())
        .withDeadlineAfter(LOOKUP_MINUTES, TimeUnit.MINUTES)
        .search(search.build())
        .forEachRemaining(all::mergeFrom);
    return all.getRecordsList().stream().map(record -> record.getKey().getText()).findFirst();
  }

  private Block describe(String title, String key, JobStatus job) {
    Facts facts =
        Facts.list(title).add("Key", Cell.code(key)).add("State", JobStates.cell(job.getState()));
    if (job.hasVersion()) {
      Url record = new RecordCells(query.search()).detail(job.getVersion().getOffset());
      facts
          .add("Due", DueTime.cell(job.getVersion().getDueTimeMs()))
          .add("Content", Cell.text("Open the job").linkedTo(record));
    }
    if (job.hasRecurrence() && job.getState() == JobState.JOB_STATE_WAITING) {
      facts.add("Repeats", Cell.code(JobOutput.describe(job.getRecurrence())));
    }
    if (job.hasCancelTime()) {
      facts.add("Cancelled", Cell.time(job.getCancelTime()));
    }
    if (job.getState() == JobState.JOB_STATE_WAITING
        && request.offers().includes(query.at("/run"))) {
      facts.add("Actions", SingleJobAction.links(query, job.getVersion(), 0));
    }
    return facts;
  }
}
