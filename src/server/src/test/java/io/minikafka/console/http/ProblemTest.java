package io.minikafka.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import io.minikafka.console.ui.Templates;
import org.junit.jupiter.api.Test;

class ProblemTest {
  @Test
  void aStandbyLinksToTheLeader() {
    var info = ErrorInfo.newBuilder().setReason("NOT_LEADER").putMetadata("leader", "b2:8080");
    var status =
        Status.newBuilder().setCode(Code.UNAVAILABLE_VALUE).addDetails(Any.pack(info.build()));

    Problem problem = Problem.of(StatusProto.toStatusRuntimeException(status.build()));

    assertEquals(503, problem.status());
    String html = new Templates().render(problem);
    assertTrue(html.contains("href=\"//b2:8080/ui/\""), html);
  }
}
