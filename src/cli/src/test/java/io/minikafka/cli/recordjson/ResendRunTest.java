package io.minikafka.cli.recordjson;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceResendResponse;
import io.minikafka.admin.v1.SearchRange;
import io.minikafka.cli.FakeAdmin;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ResendRunTest {
  private final List<Long> calls = new CopyOnWriteArrayList<>();

  /** Sends as many records as each call allows, and always has more. */
  private void resend(ResendRun run, int failingCall) throws IOException {
    var service =
        new RecordServiceGrpc.RecordServiceImplBase() {
          @Override
          public void resend(
              RecordServiceResendRequest request, StreamObserver<RecordServiceResendResponse> out) {
            calls.add(request.getSearch().getMaxRecords());
            if (calls.size() == failingCall) {
              out.onError(Status.DEADLINE_EXCEEDED.asException());
              return;
            }
            out.onNext(
                RecordServiceResendResponse.newBuilder()
                    .setSentCount(Math.toIntExact(calls.getLast()))
                    .addRemaining(SearchRange.getDefaultInstance())
                    .build());
            out.onCompleted();
          }
        };
    try (var broker = new FakeAdmin(service)) {
      while (broker.option().records(run::step)) {}
    }
  }

  private static ResendRun run(long maxRecords) {
    var request = RecordServiceResendRequest.newBuilder().setTopic("retry");
    request.getSearchBuilder().setMaxRecords(maxRecords);
    return new ResendRun(request.build());
  }

  @Test
  void callsGrowWithTheCountAndEndAtTheLimit() throws IOException {
    ResendRun run = run(25_000);

    resend(run, 0);

    assertEquals(
        List.of(100L, 100L, 200L, 400L, 800L, 1_600L, 3_200L, 6_400L, 10_000L, 2_200L), calls);
    assertEquals("25,000 records to retry", run.summary());
  }

  @Test
  void aLostResponseReportsTheSizeOfItsCall() {
    ResendRun run = run(0);

    assertThrows(IOException.class, () -> resend(run, 4));

    assertEquals("400 records to retry; up to 400 more records may have been sent", run.summary());
  }
}
