package io.minikafka.client;

import static io.minikafka.client.Clients.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.codec.Bytes;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.CreateTopic;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Heartbeat;
import io.minikafka.protocol.JoinGroup;
import io.minikafka.protocol.LeaveGroup;
import io.minikafka.protocol.ListOffsets;
import io.minikafka.protocol.Metadata;
import io.minikafka.protocol.OffsetCommit;
import io.minikafka.protocol.OffsetFetch;
import io.minikafka.protocol.Produce;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.RecordReader;
import io.minikafka.record.RecordView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The broker serves version 0 of the native protocol, which the Java client does not use. */
@Timeout(120)
public class Version0IT {

  @TempDir Path dir;

  @Test
  void createProduceFetchAndOffsetsWork() throws Exception {
    try (BrokerProcess broker = BrokerProcess.start(dir.resolve("data"));
        Link link =
            new Link(
                ClientSettings.of(new ServerAddress("127.0.0.1", broker.port())),
                ClientRuntime.real("version0"))) {
      Connection connection = link.session().join().connection();
      call(connection, CreateTopic.V0, new CreateTopic.RequestV0("t", 1));
      assertEquals(1, call(connection, Metadata.V0, new Metadata.RequestV0("t")).partitions());
      BatchBuilder batch = new BatchBuilder(64);
      for (String value : List.of("a", "b", "c")) {
        batch.append(1, new byte[0], bytes(value), List.of());
      }

      var produce = new Produce.RequestV0("t", 0, 3, Bytes.of(batch.version0()));
      assertEquals(0, call(connection, Produce.V0, produce).baseOffset());

      var fetch = new Fetch.RequestV0(1_000, List.of(new Fetch.PartitionV0("t", 0, 1, 1 << 20)));
      Fetch.AnswerV0 response = call(connection, Fetch.V0, fetch).answers().getFirst();
      assertEquals(ErrorCode.NONE.code(), response.error());
      assertEquals(List.of("b@1", "c@2"), records(response));
      assertEquals(
          new ListOffsets.ResponseV0(0, 3),
          call(connection, ListOffsets.V0, new ListOffsets.RequestV0("t", 0)));
    }
  }

  @Test
  void aGroupOfBothVersionsSharesAndCommits() throws Exception {
    try (BrokerProcess broker = BrokerProcess.start(dir.resolve("data"))) {
      ClientSettings settings = ClientSettings.of(new ServerAddress("127.0.0.1", broker.port()));
      try (Link link = new Link(settings, ClientRuntime.real("version0"));
          Consumer consumer = Consumer.open(ConsumerSettings.builder(settings).build())) {
        Connection connection = link.session().join().connection();
        call(connection, CreateTopic.V0, new CreateTopic.RequestV0("t", 2));
        GroupSettings group = GroupSettings.builder("g").sessionMs(10_000).build();
        JoinGroup.ResponseV0 alone = join(connection, "");
        assertEquals(2, alone.partitions().size());
        var beat = new Heartbeat.RequestV0("g", alone.member(), alone.generation());
        call(connection, Heartbeat.V0, beat);
        consumer.subscribe(List.of("t"), group, RebalanceListener.NONE);

        ServerException told = null;
        while (told == null) {
          consumer.poll(Duration.ofMillis(10));
          told = refusal(connection.call(Heartbeat.V0, beat, 30_000).answer());
        }
        JoinGroup.ResponseV0 shared = alone;
        while (consumer.assignment().isEmpty()) {
          shared = join(connection, alone.member());
          consumer.poll(Duration.ofMillis(10));
        }

        assertEquals(ErrorCode.REBALANCE_IN_PROGRESS, told.error());
        assertEquals(1, shared.partitions().size());
        int own = shared.partitions().getFirst().partition();
        call(
            connection,
            OffsetCommit.V0,
            new OffsetCommit.RequestV0("g", shared.member(), shared.generation(), "t", own, 0));
        assertEquals(
            new OffsetFetch.ResponseV0(true, 0),
            call(connection, OffsetFetch.V0, new OffsetFetch.RequestV0("g", "t", own)));
        call(connection, LeaveGroup.V0, new LeaveGroup.RequestV0("g", shared.member()));
        while (consumer.assignment().size() < 2) {
          consumer.poll(Duration.ofMillis(10));
        }
      }
    }
  }

  private static JoinGroup.ResponseV0 join(Connection connection, String member) {
    return call(
        connection, JoinGroup.V0, new JoinGroup.RequestV0("g", member, 10_000, List.of("t")));
  }

  private static <Q, R> R call(Connection connection, Call<Q, R> call, Q request) {
    return connection.call(call, request, 30_000).answer().join();
  }

  private static @Nullable ServerException refusal(CompletableFuture<?> answer) {
    return answer.handle((ok, thrown) -> thrown).join() instanceof Throwable thrown
            && Failures.of(thrown) instanceof ServerException refusal
        ? refusal
        : null;
  }

  private static List<String> records(Fetch.AnswerV0 response) {
    RecordReader reader = new RecordReader(((Bytes) response.records()).buffer(), 1);
    List<String> records = new ArrayList<>();
    for (RecordView view = reader.next(); view != null; view = reader.next()) {
      records.add(new String(view.value().orElseThrow().toArray()) + "@" + view.offset());
    }
    return records;
  }
}
