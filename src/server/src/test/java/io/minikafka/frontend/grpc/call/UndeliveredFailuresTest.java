package io.minikafka.frontend.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.minikafka.frontend.grpc.FakeBrokerProfile;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.smallrye.mutiny.Multi;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** What the broker logs when a call fails just after its client has cancelled it. */
@QuarkusTest
@TestProfile(FakeBrokerProfile.class)
class UndeliveredFailuresTest {
  @Test
  void statusIsNotAnError() {
    assertEquals(0, errorsLogged(Status.CANCELLED.asRuntimeException()));
    assertEquals(0, errorsLogged(Status.DEADLINE_EXCEEDED.asRuntimeException()));
    assertEquals(0, errorsLogged(new CancellationException()));
  }

  @Test
  void unexpectedFailureIsAnError() {
    assertEquals(1, errorsLogged(new IllegalStateException("expected by this test")));
  }

  private static long errorsLogged(Throwable failure) {
    List<LogRecord> records = new CopyOnWriteArrayList<>();
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord record) {
            records.add(record);
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    Logger root = Logger.getLogger("");
    root.addHandler(handler);
    try {
      failAfterCancellation(failure);
    } finally {
      root.removeHandler(handler);
    }
    return records.stream()
        .filter(record -> failure.equals(record.getThrown()))
        .filter(record -> record.getLevel().intValue() >= Level.SEVERE.intValue())
        .count();
  }

  private static void failAfterCancellation(Throwable failure) {
    var cancelled = new CompletableFuture<Void>();
    Multi.createFrom()
        .emitter(out -> {
          var _ = cancelled.thenRun(() -> out.fail(failure));
        })
        .subscribe()
        .with(_ -> {})
        .cancel();
    cancelled.complete(null);
  }
}
