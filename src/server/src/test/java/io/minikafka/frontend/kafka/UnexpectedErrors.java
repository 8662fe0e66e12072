package io.minikafka.frontend.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Fails on close if the broker has logged an error. Bad input must never cause one. */
final class UnexpectedErrors extends Handler implements AutoCloseable {
  private final Logger logger = Logger.getLogger("io.minikafka");
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();

  UnexpectedErrors() {
    logger.addHandler(this);
  }

  @Override
  public void publish(LogRecord line) {
    if (line.getLevel().intValue() >= Level.SEVERE.intValue()) {
      errors.add(line.getMessage() + ": " + line.getThrown());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
    assertEquals(List.of(), errors.stream().distinct().toList());
  }
}
