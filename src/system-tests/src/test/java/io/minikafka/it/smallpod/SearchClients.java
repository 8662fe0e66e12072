package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import java.util.List;

/** The searches of {@link SmallPodIT}. Each method is the loop of one client. */
record SearchClients(Workload load, ManagedChannel admin) {
  private static final int STALL_MS = 40_000;

  /** Decompresses the newest large records, in search of a text that none has. */
  void largeSearcher() throws Exception {
    var request = RecordServiceSearchRequest.newBuilder().setTopic("large").setLastOffsets(4);
    request.getAnywhereBuilder().setText("no such text").setIgnoreCase(true);
    repeat("large", request.build());
  }

  /** Applies a regular expression and a filter in turn to the newest records of every partition. */
  void wideSearcher() throws Exception {
    var request = RecordServiceSearchRequest.newBuilder().setTopic("wide").setLastOffsets(2);
    var byRegex = request.clone().setValue(Match.newBuilder().setRegex("order-[0-9]+"));
    var byField =
        request.setFilter("value.customer.id == 273 || size(value) > 2000").addColumns("key");
    repeat("wide", byField.build(), byRegex.build());
  }

  private void repeat(String name, RecordServiceSearchRequest... requests) throws Exception {
    for (int i = 0; load.pause(5_000); i++) {
      RecordServiceSearchRequest request = requests[i % requests.length];
      var all = RecordServiceSearchResponse.newBuilder();
      try {
        RecordServiceGrpc.newBlockingStub(admin).search(request).forEachRemaining(all::mergeFrom);
        assertEquals(List.of(), all.getRecordsList());
        load.count(name + " records searched", all.getProgress().getScannedRecords());
      } catch (StatusRuntimeException e) {
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, e.getStatus().getCode(), e::toString);
        load.count("searches rejected", 1);
      }
    }
  }

  /** Follows every partition and does not read the results. */
  void stalledSearcher() throws Exception {
    var request = RecordServiceSearchRequest.newBuilder().setTopic("wide").setFollow(true).build();
    while (load.pause(0)) {
      try (var call = Context.current().withCancellation()) {
        call.call(() -> RecordServiceGrpc.newBlockingStub(admin).search(request));
        load.pause(STALL_MS);
      }
    }
  }
}
