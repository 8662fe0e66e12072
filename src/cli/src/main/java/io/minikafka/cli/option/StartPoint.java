package io.minikafka.cli.option;

import io.minikafka.HeldOffsets;
import io.minikafka.TopicPartition;
import java.io.IOException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Where {@code consume} and {@code log tail} begin. */
public sealed interface StartPoint {
  /** For help texts. */
  String LEGEND =
      "beginning, end, an offset, -N for the newest N, a time (2026-01-31T12:00:00Z) or"
          + " a duration before now (90s, 1h30m, 7d, PT1H)";

  record Beginning() implements StartPoint {}

  record End() implements StartPoint {}

  /**
   * @param offset 0 or more
   */
  record Offset(long offset) implements StartPoint {}

  /**
   * So many offsets before the end, or what there is.
   *
   * @param count 0 or more
   */
  record Newest(long count) implements StartPoint {}

  /** The first record that is not older. */
  record Time(long timestampMs) implements StartPoint {}

  /** What is said of an offset that a partition does not have. */
  static IOException outside(long offset, TopicPartition partition, long start, long next) {
    return new IOException(
        "--from is %d, %s has %s; beginning, end, -N or a time work for every partition"
            .formatted(offset, partition, HeldOffsets.inWords(start, next)));
  }

  /** Reads what stands on the command line. */
  final class Converter implements ITypeConverter<StartPoint> {
    @Override
    public StartPoint convert(String text) {
      if (text.equalsIgnoreCase("beginning")) {
        return new Beginning();
      }
      if (text.equalsIgnoreCase("end")) {
        return new End();
      }
      if (text.matches("\\d+")) {
        return new Offset(WholeNumber.read(text, 0, Long.MAX_VALUE));
      }
      if (text.matches("-\\d+")) {
        return new Newest(WholeNumber.read(text.substring(1), 0, Long.MAX_VALUE));
      }
      return TimeConverter.read(text)
          .map(time -> new Time(time.toEpochMilli()))
          .orElseThrow(() ->
              new TypeConversionException(
                  "'%s' is neither beginning, end, an offset, -N for the newest N, nor a time; %s"
                      .formatted(text, TimeConverter.ACCEPTED)));
    }
  }
}
