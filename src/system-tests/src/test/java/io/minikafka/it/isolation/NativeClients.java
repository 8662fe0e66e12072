package io.minikafka.it.isolation;

import static io.minikafka.it.isolation.SmallSecureBroker.EMPTY;
import static io.minikafka.it.isolation.SmallSecureBroker.FAULTY;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE;
import static io.minikafka.it.isolation.SmallSecureBroker.LARGE_BYTES;
import static io.minikafka.it.isolation.SmallSecureBroker.UPLOADS;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.TopicPartition;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Produce;
import io.minikafka.record.BatchBuilder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

final class NativeClients extends DataPortClients {
  private static final TopicPartition PARTITION = new TopicPartition("native", 0);

  NativeClients(SmallSecureBroker broker) {
    super(broker);
  }

  @Override
  public String mainPackage() {
    return "frontend.nativeprotocol";
  }

  /** Produces and fetches. */
  @Override
  public Application connect() {
    var producer = Producer.open(ProducerSettings.builder(broker.nativeClient()).build());
    var consumer = Consumer.open(ConsumerSettings.builder(broker.nativeClient()).build());
    consumer.assign(List.of(PARTITION));
    return new Application(
        () -> {
          var record = ProducerRecord.of(PARTITION.topic(), new byte[RECORD_BYTES]);
          consumer.seek(PARTITION, producer.send(record).get().offset());
          assertFalse(consumer.poll(Duration.ofMillis(WAIT_MS)).isEmpty());
        },
        () -> {
          producer.close(Duration.ZERO);
          consumer.close();
        });
  }

  @Override
  public Optional<Crowd> misbehave(Misbehaviour mistake) {
    return switch (mistake) {
      case WRONG_PASSWORD -> wrongPassword();
      case SLOW_SENDERS -> slowSenders();
      case SLOW_READERS -> slowReaders();
      case IDLE_WAITS -> idleWaits(() -> fetch(EMPTY));
      case LEAKED_CONNECTIONS -> leakedConnections();
      // The protocol has no share groups, and an uncommitted offset holds nothing.
      case UNACKNOWLEDGED_WORK -> Optional.empty();
    };
  }

  @Override
  boolean logIn(Socket socket, String password) throws IOException {
    var login = new Authenticate.Request("PLAIN", Bytes.of(plainToken(FAULTY, password)));
    socket.getOutputStream().write(frame(Authenticate.V1, login));
    return succeeds(socket);
  }

  @Override
  byte[] upload() {
    var batch = new BatchBuilder(256).append(1, new byte[0], new byte[LARGE_BYTES], List.of());
    return frame(Produce.V0, new Produce.RequestV0(UPLOADS, 0, 1, Bytes.of(batch.version0())));
  }

  @Override
  boolean isUploaded(Socket socket) throws IOException {
    return succeeds(socket);
  }

  @Override
  byte[] download(int client) {
    return fetch(LARGE);
  }

  private static byte[] fetch(String topic) {
    var partition = new Fetch.PartitionV0(topic, 0, 0, 1 << 20);
    return frame(Fetch.V0, new Fetch.RequestV0(WAIT_MS, List.of(partition)));
  }

  private static <Q> byte[] frame(Call<Q, ?> call, Q request) {
    return Bytes.of(Frames.request(call, 1, request)).toArray();
  }

  private static boolean succeeds(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    int length = Integer.reverseBytes(in.readInt());
    in.readInt();
    short error = in.readShort();
    in.skipNBytes(length - Frames.RESPONSE_HEADER_BYTES);
    return error == 0;
  }
}
