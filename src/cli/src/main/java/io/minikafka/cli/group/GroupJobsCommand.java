package io.minikafka.cli.group;

import io.minikafka.admin.v1.QueueJob;
import io.minikafka.admin.v1.QueueJobState;
import io.minikafka.admin.v1.QueueServiceListJobsRequest;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.StandardOutput;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "jobs",
    description = "List a queue's jobs, with their states and last errors.",
    footer = {
      "",
      "JOB is TOPIC:PARTITION:OFFSET. FOR is the time in this state, and ENDS-IN the time until the"
          + " lock or the retry delay ends. 'group redrive --letter' takes a failed job's letter, or"
          + " else its JOB.",
      "",
      "Examples:",
      "  minikafka group jobs workers --key order-17",
      "  minikafka group jobs workers --state running",
      "  minikafka group jobs workers --state failed --max 0 --output json"
    })
final class GroupJobsCommand extends AdminCommand {
  /** A longer list is printed as several tables, so that it need not fit into memory. */
  private static final int TABLE_ROWS = 10_000;

  enum State {
    WAITING,
    RUNNING,
    RETRYING,
    FAILED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  @Option(
      names = "--state",
      paramLabel = "waiting|running|retrying|failed",
      description = "Only jobs in this state.")
  @Nullable State state;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "Only jobs with this key, including finished ones. Searches the topics.")
  @Nullable String key;

  @Option(
      names = "--max",
      paramLabel = "N",
      description = "List at most N jobs; 0 for all. Default: 100.")
  long max = 100;

  @Override
  public Integer call() throws IOException {
    if (max < 0) {
      throw usageError("--max is %d, must be 0 or more".formatted(max));
    }
    if ("".equals(key)) {
      throw usageError("--key must not be empty");
    }
    var request = QueueServiceListJobsRequest.newBuilder().setGroup(group);
    if (state != null) {
      request.setState(QueueJobState.valueOf("QUEUE_JOB_STATE_" + state.name()));
    }
    try (var _ = admin.keepConnections()) {
      list(key == null ? request : request.setKey(key));
    } catch (IOException e) {
      if (!StandardOutput.isBrokenPipe(e)) {
        throw e;
      }
    }
    return 0;
  }

  private void list(QueueServiceListJobsRequest.Builder request) throws IOException {
    List<QueueJob> rows = new ArrayList<>();
    Set<String> notes = new LinkedHashSet<>();
    long limit = max == 0 ? Long.MAX_VALUE : max;
    long listed = 0;
    do {
      request.setPageSize(Math.clamp(limit - listed, 1, Integer.MAX_VALUE));
      var page = admin.queues(stub -> stub.listJobs(request.build()));
      request.setPageToken(page.getNextPageToken());
      listed += page.getJobsCount();
      rows.addAll(page.getJobsList());
      notes.addAll(page.getNotesList());
      if (output.isJson() || rows.size() >= TABLE_ROWS) {
        flush(rows);
      }
    } while (listed < limit && !request.getPageToken().isEmpty());
    flush(rows);
    if (listed == 0 && notes.isEmpty()) {
      err().println(state == null ? "no job is unfinished or failed" : "no job is " + state);
    }
    notes.forEach(note -> err().println(Printable.of(note)));
    if (!request.getPageToken().isEmpty()) {
      err().println("stopped after %d; to list more jobs, raise --max".formatted(max));
    }
  }

  private void flush(List<QueueJob> rows) throws IOException {
    if (output.isJson()) {
      rows.forEach(job -> QueueOutput.json(job).print());
    } else if (!rows.isEmpty()) {
      QueueOutput.table(rows, Instant.now()).print(out());
    }
    rows.clear();
    StandardOutput.check(out());
  }
}
