package io.minikafka.it.group;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A process that works on the topic "jobs" until it is killed. It prints "got OFFSET COUNT ." for
 * each record, and "done OFFSET COUNT ." once the broker has confirmed an accept or reject.
 */
final class ShareWorker {
  private ShareWorker() {}

  static boolean isRejected(long offset) {
    return offset % 10 == 3;
  }

  static boolean alwaysFails(long offset) {
    return offset % 500 == 7;
  }

  static KafkaShareConsumer<String, String> open(int port, String group, Map<String, Object> more) {
    Map<String, Object> config = new HashMap<>(more);
    config.putAll(Map.of("bootstrap.servers", "127.0.0.1:" + port, "group.id", group));
    var worker =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of("jobs"));
    return worker;
  }

  public static void main(String[] args) {
    Map<String, Object> config =
        Map.of(
            "share.acknowledgement.mode", "explicit",
            "share.acquire.mode", "record_limit",
            "max.poll.records", 20,
            "reconnect.backoff.max.ms", 100,
            "retry.backoff.max.ms", 100);
    try (var worker = open(Integer.parseInt(args[0]), "g", config)) {
      while (!System.out.checkError()) {
        var records = worker.poll(Duration.ofMillis(100));
        for (var record : records) {
          long offset = record.offset();
          print("got", offset, record.deliveryCount().orElseThrow());
          AcknowledgeType type =
              isRejected(offset) ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
          worker.acknowledge(record, alwaysFails(offset) ? AcknowledgeType.RELEASE : type);
        }
        var results = worker.commitSync().values();
        if (!results.isEmpty() && results.stream().allMatch(Optional::isEmpty)) {
          for (var record : records) {
            if (!alwaysFails(record.offset())) {
              print("done", record.offset(), record.deliveryCount().orElseThrow());
            }
          }
        }
      }
    }
  }

  private static void print(String word, long offset, short count) {
    System.out.println(word + " " + offset + " " + count + " .");
  }
}
