package io.minikafka.bench;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.bench.load.Subject;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.process.OwnBroker;
import io.minikafka.bench.process.Target;
import io.minikafka.bench.run.PartitionsRun;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A packaged minikafka with default settings. */
record OurSide(String system, OwnBroker broker) implements Side {
  /**
   * @param program the launcher, after any command that wraps it
   * @param parent receives the data directory and the log
   */
  static OurSide start(String system, List<String> program, Path parent, Optional<Certificate> tls)
      throws IOException, InterruptedException {
    List<String> flags = tls.map(Certificate::serveFlags).orElse(List.of());
    var command = new OwnBroker.Command(program, flags, Optional.empty());
    Path log = parent.resolve(system + ".log");
    return new OurSide(system, OwnBroker.start(command, parent, log, tls.map(Certificate::trust)));
  }

  @Override
  public String bootstrap() {
    return broker.data().toString();
  }

  @Override
  public Path dataDirectory() {
    return broker.directory();
  }

  @Override
  public Usage usage() {
    return ProcessUsage.of(broker.pid());
  }

  @Override
  public List<Subject> subjects() {
    Subject own = PartitionsRun.nativeSubject(Target.of(broker, OurSide::remove), this::usage);
    return List.of(
        new KafkaClients(bootstrap()).subject(system, this::usage),
        new Subject(system, "native", own.topics(), own.usage()));
  }

  /** minikafka starts to delete the files at once. */
  @Override
  public void awaitNoTopics() {}

  private static void remove(ServerAddress http, String topic) {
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
  public void close() {
    broker.close();
  }
}
