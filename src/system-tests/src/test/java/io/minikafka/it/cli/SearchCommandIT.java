package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.RecordLocation;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceGrpc.RecordServiceBlockingStub;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class SearchCommandIT {
  @TempDir Path dir;

  @Test
  void printsWhatConsumePrintsAndResumesAfterALimit() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "t", "--partitions", "5");
      produce(rig.broker());
      String large =
          "{\"key\":\"large\",\"partition\":4,\"value\":\"" + "é😀".repeat(99_000) + "\"}";
      Path input = Files.writeString(dir.resolve("large"), large);
      rig.ok("produce", "t", "--input", "json", "--file", input.toString());

      assertEquals(
          rig.ok("consume", "t", "--output", "json").lines().sorted().toList(),
          rig.ok("search", "t", "--output", "json").lines().sorted().toList());
      assertEquals(
          "594000", rig.ok("search", "t", "--key", "LARGE", "--ignore-case", "--format", "%s"));
      assertEquals("null", rig.ok("search", "t", "ff", "--hex", "--format", "%v"));

      String[] fields = {
        "search", "t", "--filter", "headers.via == 'web'", "--column", "offset", "--column", "value"
      };
      Launcher.Result columns = rig.run(fields);
      assertEquals("0\thello\n1\thello\n", columns.out());
      assertTrue(columns.err().contains("left out 2 records with a missing field"), columns.err());
      assertEquals(
          "00ff", rig.ok("search", "t", "--key", "00 ff", "--key-format", "hex", "--format", "%k"));

      Launcher.Result first = rig.run("search", "t", "--header", "via=web", "--max", "1");
      String ranges = first.err().strip().replaceFirst(".* --resume ", "");
      assertEquals("hello\n", first.out());
      assertEquals("hello\n", rig.ok("search", "t", "--header", "via=web", "--resume", ranges));

      assertTrue(rig.typed("", "search t hello").contains("found 2 of 4 records"));
      assertEquals(0, rig.shell("MINIKAFKA search t | head -c 1").exitCode());
    }
  }

  /** Each record is larger than a pipe, so the search waits in the first one. */
  @Test
  void continuesAfterALargeResultThatIsDeletedBeforeItIsPrinted() throws Exception {
    try (var rig = new CommandLineRig(dir)) {
      rig.ok("topic", "create", "t");
      Path input = Files.writeString(dir.resolve("in"), ("x".repeat(250_000) + "\n").repeat(3));
      rig.ok("produce", "t", "--file", input.toString());

      Launcher.Result result =
          rig.shell(
              "MINIKAFKA search t --format '%o %v\\n' | { dd bs=1 count=1 status=none;"
                  + " MINIKAFKA topic delete-records t 0 --before 2 --yes >&2; cat; } | cut -c -3");
      assertEquals(0, result.exitCode(), result.err());
      assertEquals("0 x\n2 x\n", result.out());
      assertTrue(result.err().contains("offset 1 of partition 0 was deleted"), result.err());
    }
  }

  private static void produce(BrokerProcess broker) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort()).usePlaintext().build();
    try {
      RecordServiceBlockingStub stub = RecordServiceGrpc.newBlockingStub(channel);
      var request = RecordServiceProduceRequest.newBuilder().setTopic("t");
      request
          .getRecordBuilder()
          .setKey(ByteString.EMPTY)
          .setValue(ByteString.copyFromUtf8("hello"))
          .addHeadersBuilder()
          .setKey("via")
          .setValue(ByteString.copyFromUtf8("web"));
      int partition = stub.produce(request.build()).getRecord().getPartition();
      assertEquals(Utils.toPositive(Utils.murmur2(new byte[0])) % 5, partition);

      request.setResend(RecordLocation.newBuilder().setTopic("t").setPartition(partition));
      assertEquals(1, stub.produce(request.build()).getRecord().getOffset());
      request.setRecord(AppendRecord.newBuilder().setKey(ByteString.fromHex("00ff")));
      stub.produce(request.build());
    } finally {
      channel.shutdownNow();
    }
  }
}
