package io.minikafka.it.week;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Identifies a record, and is its value. In each round, a producer writes every key once. */
record RecordId(String topic, int round, int key) {
  static final int KEYS = 16;
  static final int ROUND_INTERVAL_MS = 1000;
  private static final Pattern TEXT = Pattern.compile("([a-z]+)/(\\d+)/(\\d+)");

  /** Also finds the ID inside a Protobuf message. */
  static RecordId parse(String value) {
    Matcher matcher = TEXT.matcher(value);
    assertTrue(matcher.find(), () -> "no client has written " + value);
    return new RecordId(
        matcher.group(1), Integer.parseInt(matcher.group(2)), Integer.parseInt(matcher.group(3)));
  }

  static List<RecordId> ofRound(Client producer, int round) {
    return producer.topics().stream()
        .flatMap(topic -> IntStream.range(0, KEYS).mapToObj(key -> new RecordId(topic, round, key)))
        .toList();
  }

  String keyText() {
    return "key-" + key;
  }

  /** Whether its producer aborts its transaction on purpose. */
  boolean isAborted() {
    return Client.TRANSFERS.topics().contains(topic) && round % 5 == 4;
  }

  /** Whether the queue's worker rejects it until the next redrive. */
  boolean isFailingJob() {
    return topic.equals("jobs") && key == round % KEYS;
  }

  @Override
  public String toString() {
    return topic + "/" + round + "/" + key;
  }
}
