package io.minikafka.cli.option;

import io.minikafka.admin.v1.TopicPartitions;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a topic, or some partitions of it: {@code access}, {@code access:0,3}, {@code access:0-7}.
 */
public final class PartitionsConverter implements ITypeConverter<TopicPartitions> {
  @Override
  public TopicPartitions convert(String text) {
    int colon = text.indexOf(':');
    String topic = colon < 0 ? text : text.substring(0, colon);
    TopicPartitions.Builder partitions = TopicPartitions.newBuilder().setTopic(topic);
    if (colon >= 0) {
      partitions.addAllPartitions(
          PartitionRanges.parse(text.substring(colon + 1)).orElseThrow(() -> refused(text)));
    }
    if (topic.isEmpty()) {
      throw refused(text);
    }
    return partitions.build();
  }

  private static TypeConversionException refused(String text) {
    return new TypeConversionException(
        "'%s' is neither a topic (access) nor partitions of one (access:0,3)".formatted(text));
  }
}
