package io.minikafka.cli.option;

import io.minikafka.text.Times;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a due time, such as that of {@code --at}, to a timestamp. */
public final class DueTimeConverter implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    try {
      return Times.dueTimestamp(text, Instant.now());
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
