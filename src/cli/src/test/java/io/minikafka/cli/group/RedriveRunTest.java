package io.minikafka.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersResponse;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RedriveRunTest {
  private Duration now = Duration.ZERO;
  private final RedriveRun run =
      new RedriveRun(
          GroupServiceRedriveDeadLettersRequest.getDefaultInstance(),
          () -> now.toNanos(),
          time -> now = now.plus(time));

  @Test
  void continuesAfterTheLastPageForAsLongAsTheWorkersMakeProgress() {
    assertTrue(run.step(_ -> pageUpTo(700)));
    for (int second = 0; second < 500; second++) {
      assertTrue(refuse("LIMIT_REACHED", "ranges: " + (6_000 - second / 50)));
    }
    assertFalse(
        run.step(request -> {
          assertEquals(700, request.getRanges(0).getFromOffset());
          return GroupServiceRedriveDeadLettersResponse.newBuilder().setRedrivenCount(1).build();
        }));
    assertEquals(701, run.sent());
  }

  @Test
  void stallsAfterAMinuteWithoutProgressAndCountsTheRest() {
    run.step(_ -> pageUpTo(700));
    for (int second = 0; second < 60; second++) {
      assertTrue(refuse("LIMIT_REACHED", "ranges: 6000"));
    }
    assertThrows(StatusRuntimeException.class, () -> refuse("LIMIT_REACHED", "ranges: 6000"));
    assertTrue(run.isStalled());
    assertEquals(run.rest().toBuilder().setValidateOnly(true).build(), run.countOfRest().rest());
  }

  @Test
  void otherErrorsEndItAtOnce() {
    assertThrows(StatusRuntimeException.class, () -> refuse("FORBIDDEN", "no"));
    assertFalse(run.isStalled());
    assertEquals(Duration.ZERO, now);
  }

  private static GroupServiceRedriveDeadLettersResponse pageUpTo(int offset) {
    var page = GroupServiceRedriveDeadLettersResponse.newBuilder().setRedrivenCount(offset);
    page.addRemainingBuilder().setFromOffset(offset).setToOffset(offset + 1L);
    return page.build();
  }

  private boolean refuse(String reason, String message) {
    var status =
        Status.newBuilder()
            .setCode(Code.RESOURCE_EXHAUSTED_VALUE)
            .setMessage(message)
            .addDetails(Any.pack(ErrorInfo.newBuilder().setReason(reason).build()));
    return run.step(_ -> {
      throw StatusProto.toStatusRuntimeException(status.build());
    });
  }
}
