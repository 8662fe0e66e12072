package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.Recurrence;
import io.minikafka.admin.v1.ScheduleServiceDescribeJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.EscapingOutput;
import io.minikafka.cli.output.StandardOutput;
import io.minikafka.cli.recordjson.FieldSource;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.cli.recordjson.RecordJson;
import io.minikafka.text.Printable;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "jobs",
    description = "List the waiting jobs, the earliest first, or show what became of a key's job.",
    footer = {
      "",
      "A job must meet all conditions, as in 'minikafka search'. With --output json, each job is"
          + " a whole record whose timestamp is its due time.",
      "",
      "Examples:",
      "  minikafka schedule jobs jobs.later",
      "  minikafka schedule jobs jobs.later order-17",
      "  minikafka schedule jobs jobs.later --filter 'value.customer == 7' --until +1d"
    })
final class ScheduleJobsCommand extends AdminCommand {
  /** Larger records take a second call each. */
  private static final int JSON_BYTES = 32 << 10;

  static final int TABLE_BYTES = 1 << 10;

  /** A longer list is printed as several tables, so that it need not fit into memory. */
  private static final int TABLE_ROWS = 10_000;

  @Mixin JobOptions jobs;

  @Option(
      names = "--max",
      paramLabel = "N",
      description = "List at most N jobs; 0 for all. Default: 100.")
  long max = 100;

  private final List<FoundRecord> rows = new ArrayList<>();
  private final Map<Long, Recurrence> recurrences = new HashMap<>();
  private long listed;

  @Override
  public Integer call() throws IOException {
    if (max < 0) {
      throw usageError("--max is %d, must be 0 or more".formatted(max));
    }
    if (jobs.hasKeys(spec)) {
      describeKeys();
      return 0;
    }
    JobStream stream;
    try {
      stream = output.isJson() ? listAsJson() : listAsTable();
    } catch (IOException e) {
      if (StandardOutput.isBrokenPipe(e)) {
        return 0;
      }
      throw e;
    }
    if (stream.hasMore()) {
      err().println("stopped after %d; to list more jobs, raise --max".formatted(max));
    }
    stream.report(err());
    return 0;
  }

  private void describeKeys() throws IOException {
    for (List<String> keys : jobs.keyGroups()) {
      var request =
          ScheduleServiceDescribeJobsRequest.newBuilder()
              .setTopic(jobs.topic)
              .addAllKeys(JobOptions.bytes(keys))
              .build();
      List<JobStatus> found = admin.schedules(stub -> stub.describeJobs(request)).getJobsList();
      for (int i = 0; i < keys.size(); i++) {
        printResult(
            JobOutput.json(jobs.topic, keys.get(i), found.get(i)),
            Printable.of(keys.get(i)) + " " + JobOutput.describe(found.get(i)));
      }
    }
  }

  private JobStream listAsTable() throws IOException {
    JobStream stream =
        JobStream.read(
            admin,
            jobs.listing(spec, max, TABLE_BYTES),
            page -> {
              listed += page.getJobsCount();
              rows.addAll(page.getJobsList());
              recurrences.putAll(page.getRecurrencesMap());
              if (rows.size() >= TABLE_ROWS) {
                printRows();
              }
            });
    if (!rows.isEmpty()) {
      printRows();
    } else if (listed == 0) {
      err().println(jobs.hasConditions(spec) ? "no waiting job matches" : "no job waits");
    }
    return stream;
  }

  private void printRows() throws IOException {
    JobOutput.table(rows, recurrences).print(out());
    rows.clear();
    recurrences.clear();
    StandardOutput.check(out());
  }

  private JobStream listAsJson() throws IOException {
    ScheduleServiceListJobsRequest request = jobs.listing(spec, max, JSON_BYTES);
    var out = new BufferedOutputStream(new FileOutputStream(FileDescriptor.out));
    boolean terminal = StandardOutput.reachesTerminal();
    try (var _ = admin.keepConnections()) {
      return JobStream.read(
          admin,
          request,
          page -> {
            for (FoundRecord job : page.getJobsList()) {
              printJson(request, job, out, terminal);
            }
            out.flush();
          });
    }
  }

  /** A job that was compacted since the listing no longer waits, and is left out. */
  private void printJson(
      ScheduleServiceListJobsRequest request, FoundRecord job, OutputStream out, boolean terminal)
      throws IOException {
    Optional<FieldSource> fields =
        admin.records(stub -> FoundRecords.whole(request.getSearch(), job, true, stub::read));
    if (fields.isPresent()) {
      var metadata = RecordJson.Metadata.of(jobs.topic, job).asWaitingJob();
      EscapingOutput.print(out, terminal, to -> RecordJson.write(to, metadata, fields.get()));
    }
  }
}
