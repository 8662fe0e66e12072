package io.minikafka.broker.deadletter;

/**
 * The offsets from {@code from} to before {@code to}.
 *
 * @param topic empty for the dead-letter topic; otherwise the topic of records that failed without
 *     one
 */
public record LetterRange(String topic, int partition, long from, long to) {
  public LetterRange(int partition, long from, long to) {
    this("", partition, from, to);
  }

  boolean isInDeadLetterTopic() {
    return topic.isEmpty();
  }
}
