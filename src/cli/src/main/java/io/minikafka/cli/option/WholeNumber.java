package io.minikafka.cli.option;

import io.minikafka.Names;
import io.minikafka.client.ProducerSettings;
import io.minikafka.text.Units;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads whole numbers; what is none, or out of bounds, is refused with the bounds. */
public final class WholeNumber {
  /** A day. */
  static final int MAX_TIMEOUT_S = 86_400;

  private static final Pattern TEXT = Pattern.compile("-?[0-9]+");

  private WholeNumber() {}

  /**
   * @throws TypeConversionException if it is no number, or not from {@code least} to {@code most}
   */
  static long read(String text, long least, long most) {
    try {
      // Long reads a plus sign and the digits of all scripts, too.
      String digits = Units.ungroup(text);
      if (TEXT.matcher(digits).matches()) {
        long number = Long.parseLong(digits);
        if (number >= least && number <= most) {
          return number;
        }
      }
    } catch (NumberFormatException e) {
      // Said below.
    }
    String bounds =
        most == Long.MAX_VALUE
            ? "of %d or more".formatted(least)
            : "from %d to %d".formatted(least, most);
    throw new TypeConversionException(
        least < -1
            ? "'%s' is not an integer, or is too large".formatted(text)
            : "'%s' is not an integer %s".formatted(text, bounds));
  }

  /** Reads a number of {@code unitMs}, or a duration with its own unit, which is rounded up. */
  private static long readDuration(String text, long unitMs, long least, long most) {
    return Units.duration(text)
        .map(duration -> Math.ceilDiv(duration.toMillis(), unitMs))
        .filter(count -> count >= least && count <= most)
        .orElseGet(() -> read(text, least, most));
  }

  public static final class AnyInteger implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return (int) read(text, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }
  }

  public static final class AnyLong implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return read(text, Long.MIN_VALUE, Long.MAX_VALUE);
    }
  }

  /** A partition's. */
  public static final class Partition implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return (int) read(text, 0, Integer.MAX_VALUE);
    }
  }

  public static final class Offset implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return read(text, 0, Long.MAX_VALUE);
    }
  }

  /** An offset, or −1 for the high watermark. */
  public static final class OffsetOrEnd implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return read(text, -1, Long.MAX_VALUE);
    }
  }

  /** How many of something, one at least. */
  public static final class Count implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return read(text, 1, Long.MAX_VALUE);
    }
  }

  /** How many partitions there shall be. */
  public static final class PartitionCount implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return (int) read(text, 1, Names.MAX_PARTITIONS);
    }
  }

  /** How many records may be in a batch. */
  public static final class BatchRecords implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return (int) read(text, 1, ProducerSettings.MAX_BATCH_RECORDS);
    }
  }

  /** How long a batch may wait. */
  public static final class LingerMs implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return (int) readDuration(text, 1, 0, ProducerSettings.MAX_LINGER_MS);
    }
  }

  /** As many records as one look may have. */
  public static final class TailCount implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return (int) read(text, 1, 1_000_000);
    }
  }

  /** How long to wait. */
  public static final class Seconds implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return (int) readDuration(text, 1000, 1, MAX_TIMEOUT_S);
    }
  }
}
