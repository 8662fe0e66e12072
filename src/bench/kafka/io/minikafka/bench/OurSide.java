package io.minikafka.bench;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.bench.load.ApiConsume;
import io.minikafka.bench.load.ClientPipe;
import io.minikafka.bench.load.Crew;
import io.minikafka.bench.load.Filled;
import io.minikafka.bench.load.Load;
import io.minikafka.bench.load.Pipe;
import io.minikafka.bench.load.Seats;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.process.OwnBroker;
import io.minikafka.bench.process.Target;
import io.minikafka.bench.run.ProduceRun;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** minikafka, as packaged, with its Java client. */
final class OurSide implements Side {
  private final OwnBroker broker;

  private final ClientSettings client;
  private final Target target;

  private final List<List<Lane>> made = new ArrayList<>();

  private OurSide(OwnBroker broker) {
    this.broker = broker;

    this.client = ClientSettings.of(broker.data());
    this.target = Target.of(broker, OurSide::remove);
  }

  /**
   * @param program {@code target/minikafka}
   */
  static OurSide start(Path program, Path parent, String heap)
      throws IOException, InterruptedException {
    OwnBroker.Command command =
        new OwnBroker.Command(List.of(program.toString()), List.of(), Optional.of(heap));
    return new OurSide(OwnBroker.start(command, parent, parent.resolve("broker.log")));
  }

  @Override
  public String system() {
    return "minikafka";
  }

  @Override
  public Crew producers(Point.Produce point, Effort effort) throws IOException {
    return new Crew(ProduceRun.loads(point, create(point.partitions(), point.policy()), client));
  }

  @Override
  public Crew consumers(Point.Consume point, Effort effort) throws IOException {
    Filled filled =
        Filled.of(
            target.client(),
            create(1, Policy.NONE),
            point.recordBytes(),
            effort.perRep().wireBytes() / Comparison.PARTS_OF_A_REPETITION);
    Load load =
        new ApiConsume(
            client,
            filled.lanes().getFirst(),
            Optional.empty(),
            new Seats(1),
            point.fetchBytes(),
            point.recordBytes(),
            filled.ends());
    return new Crew(List.of(load));
  }

  @Override
  public Pipe pipe(Point.Latency point) throws IOException {
    Lane lane = create(1, point.policy()).getFirst();
    return new ClientPipe(client, lane, pipeSettings(client, point.shape()));
  }

  /** A lone record is sent at once, and what comes while the window is full goes in one batch. */
  static ProducerSettings pipeSettings(ClientSettings client, ProduceShape shape) {
    return ProducerSettings.builder(client)
        .batchBytes(KafkaClients.PIPE_BATCH_BYTES)
        .lingerMs(0)
        .maxInFlight(shape.inFlight())
        .build();
  }

  private List<Lane> create(int partitions, Policy policy) throws IOException {
    List<Lane> lanes = target.createTopic(partitions, policy);
    made.add(lanes);
    return lanes;
  }

  @Override
  public void removeTopics() throws IOException {
    for (List<Lane> lanes : made) {
      target.deleteTopic(lanes);
    }
    made.clear();
  }

  static void remove(ServerAddress http, String topic) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress(http.host(), http.port()).usePlaintext().build();
    try {
      TopicServiceDeleteRequest request =
          TopicServiceDeleteRequest.newBuilder().setName(topic).build();
      TopicServiceGrpc.newBlockingStub(channel).delete(request);
    } finally {
      channel.shutdownNow();
    }
  }

  @Override
  public Usage usage() throws IOException {
    return target.usage();
  }

  @Override
  public Row.Builder processRow() {
    return broker.processRow();
  }

  @Override
  public void close() {
    broker.close();
  }
}
