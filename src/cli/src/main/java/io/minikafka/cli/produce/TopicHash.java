package io.minikafka.cli.produce;

import com.google.protobuf.ByteString;
import io.minikafka.TopicPartition;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerRecord;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.MinikafkaException;
import io.minikafka.serde.ClientHash;
import io.minikafka.serde.KeySample;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Chooses the hash for keys from a topic's newest records, and warns if they leave a doubt. */
final class TopicHash {
  private static final ClientHash DEFAULT = ClientHash.FNV1A;
  private static final int PROBE_KEYS = 32;
  private static final int FETCH_BYTES = 256 << 10;
  private static final int MAX_RESPONSE_BYTES = 2 << 20;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final String topic;
  private final int partitionCount;
  private final KeySample keys;

  private TopicHash(String topic, int partitionCount) {
    this.topic = topic;
    this.partitionCount = partitionCount;
    this.keys = new KeySample(partitionCount);
  }

  static ClientHash infer(
      String topic,
      int partitionCount,
      ClientSettings client,
      Optional<AdminOption> admin,
      PrintWriter err) {
    return partitionCount == 1
        ? DEFAULT
        : new TopicHash(topic, partitionCount).infer(client, admin, err);
  }

  private ClientHash infer(ClientSettings client, Optional<AdminOption> admin, PrintWriter err) {
    Optional<String> unreadable = Optional.empty();
    try (Consumer consumer = Consumer.open(limited(client))) {
      if (!sample(consumer)) {
        unreadable = Optional.of("cannot read the recent keys of %s in time".formatted(topic));
      }
    } catch (MinikafkaException e) {
      // Producing must work without the right to read.
      unreadable =
          Optional.of("cannot read the recent keys of %s (%s)".formatted(topic, e.getMessage()));
    }
    if (keys.size() == 0 && unreadable.isPresent()) {
      admin.ifPresent(this::askBroker);
    }
    ClientHash hash = keys.hashOr(DEFAULT);
    (keys.size() == 0 ? unreadable : doubt(hash))
        .ifPresent(
            doubt ->
                err.println(
                    "warning: %s; using %s. Choose with --partitioner or --partition"
                        .formatted(doubt, name(hash))));
    return hash;
  }

  /** The broker reads the records itself, and tells any writer where it would put some keys. */
  private void askBroker(AdminOption admin) {
    var request =
        LogServiceAppendRequest.newBuilder()
            .setTopic(topic)
            .setFollowTopicHash(true)
            .setValidateOnly(true);
    for (int i = 0; i < PROBE_KEYS; i++) {
      request.addRecordsBuilder().setKey(ByteString.copyFromUtf8("key-" + i));
    }
    try {
      var placed = admin.logs(stub -> stub.withDeadlineAfter(TIMEOUT).append(request.build()));
      for (int i = 0; i < PROBE_KEYS; i++) {
        keys.add(request.getRecords(i).getKey().toByteArray(), placed.getRecords(i).getPartition());
      }
    } catch (IOException _) {
      // Producing needs only the data port.
    }
  }

  private Optional<String> doubt(ClientHash hash) {
    int misses = keys.misses(hash);
    if (misses > 0) {
      return Optional.of(
          "%d of %d recent keys of %s are not where %s puts them"
              .formatted(misses, keys.size(), topic, name(hash)));
    }
    List<String> fitting = keys.fitting().stream().map(TopicHash::name).toList();
    return hash == DEFAULT || fitting.size() == 1
        ? Optional.empty()
        : Optional.of(
            "the recent keys of %s fit %s".formatted(topic, String.join(" and ", fitting)));
  }

  private static String name(ClientHash hash) {
    return hash.name().toLowerCase(Locale.ROOT);
  }

  private static ConsumerSettings limited(ClientSettings client) {
    // The sample must neither hold up the command nor fill its heap with large records.
    int timeoutMs = (int) TIMEOUT.toMillis();
    var limited =
        ClientSettings.builder(client.server())
            .clientName(client.clientName())
            .requestTimeoutMs(timeoutMs)
            .outageMs(timeoutMs)
            .maxFrameBytes(MAX_RESPONSE_BYTES);
    client.credentials().ifPresent(limited::credentials);
    client.tls().ifPresent(limited::tls);
    return ConsumerSettings.builder(limited.build()).fetchMaxBytes(FETCH_BYTES).build();
  }

  /** Returns false if the time ran out, as when a bucket is down or a quota delays the fetch. */
  private boolean sample(Consumer consumer) {
    List<TopicPartition> all =
        IntStream.range(0, partitionCount).mapToObj(i -> new TopicPartition(topic, i)).toList();
    Map<TopicPartition, Long> starts = consumer.beginningOffsets(all);
    Map<TopicPartition, Long> ends = consumer.endOffsets(all);
    List<TopicPartition> sampled =
        all.stream()
            .filter(one -> starts.getOrDefault(one, 0L) < ends.getOrDefault(one, 0L))
            .limit(KeySample.PARTITIONS)
            .toList();
    consumer.assign(sampled);
    for (TopicPartition one : sampled) {
      long from = ends.getOrDefault(one, 0L) - KeySample.OFFSETS;
      consumer.seek(one, Math.max(from, starts.getOrDefault(one, 0L)));
    }
    long beganNanos = System.nanoTime();
    while (sampled.stream().anyMatch(one -> consumer.position(one) < ends.getOrDefault(one, 0L))) {
      if (System.nanoTime() - beganNanos >= TIMEOUT.toNanos()) {
        return false;
      }
      for (ConsumerRecord record : consumer.poll(POLL)) {
        record.key().ifPresent(key -> keys.add(key.toArray(), record.partition()));
      }
    }
    return true;
  }
}
