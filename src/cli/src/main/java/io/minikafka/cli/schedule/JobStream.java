package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsResponse;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.recordjson.FoundRecords;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.Objects;

/** One call of ListJobs, and what it has left out. */
final class JobStream {
  private ScheduleServiceListJobsResponse last =
      ScheduleServiceListJobsResponse.getDefaultInstance();
  private long firstEndOffset = -1;

  interface Reader {
    void read(ScheduleServiceListJobsResponse page) throws IOException;
  }

  private JobStream() {}

  static JobStream read(AdminOption admin, ScheduleServiceListJobsRequest request, Reader reader)
      throws IOException {
    var stream = new JobStream();
    try {
      admin.stream(
          ScheduleServiceGrpc::newBlockingStub,
          stub -> stub.listJobs(request),
          page -> stream.accept(page, reader));
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    return stream;
  }

  private boolean accept(ScheduleServiceListJobsResponse page, Reader reader) {
    last = page;
    firstEndOffset = firstEndOffset < 0 ? page.getEndOffset() : firstEndOffset;
    try {
      reader.read(page);
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The jobs from this offset on were added after the listing began. */
  long endOffset() {
    return firstEndOffset;
  }

  boolean hasMore() {
    return last.getMore();
  }

  /**
   * Prints what the listing could not consider.
   *
   * @throws IOException if jobs that may match could not be tested
   */
  void report(PrintWriter err) throws IOException {
    if (last.getTransactionOpen()) {
      err.println("a transaction is open, and may still add, replace or cancel jobs");
    }
    last.getUnevaluatedList().forEach(records -> err.println(records.getMessage()));
    FoundRecords.requireTested(last.getUnevaluatedList());
  }
}
