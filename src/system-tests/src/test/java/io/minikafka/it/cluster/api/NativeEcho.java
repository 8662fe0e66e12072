package io.minikafka.it.cluster.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.client.ClientSettings;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerRecord;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.Credentials;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ServerAddress;
import java.time.Duration;
import java.util.List;

/** Like {@link KafkaEcho}. It also runs with the last release's jar. */
final class NativeEcho {
  private NativeEcho() {}

  static ClientSettings settings(String server, String user, String password) {
    return ClientSettings.builder(ServerAddress.parse(server))
        .credentials(Credentials.of(user, password))
        .build();
  }

  public static void main(String[] args) {
    ClientSettings client = settings(args[0], args[1], args[2]);
    Thread.ofPlatform().daemon().start(() -> print(client, args[3]));
    try (Producer producer = Producer.open(ProducerSettings.builder(client).build())) {
      for (String line = IO.readln(); line != null; line = IO.readln()) {
        producer.send(ProducerRecord.of(args[3], line.getBytes(UTF_8))).join();
      }
    }
  }

  private static void print(ClientSettings client, String topic) {
    try (Consumer consumer = Consumer.open(ConsumerSettings.builder(client).build())) {
      consumer.subscribe(List.of(topic), topic, RebalanceListener.NONE);
      while (true) {
        for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
          IO.println(new String(record.value().orElseThrow().toArray(), UTF_8));
        }
      }
    }
  }
}
