package io.minikafka.app;

import io.minikafka.text.Printable;
import io.quarkus.logging.LoggingFilter;
import io.vertx.core.VertxException;
import java.util.logging.Filter;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.formatters.PatternFormatter;

/**
 * Escapes control characters in the broker's log messages, which quote names chosen by clients.
 * Also drops the error that Vert.x logs for each HTTP/1.1 request without a Host header; port
 * scanners send those, and get a 400. Thread-safe.
 */
@LoggingFilter(name = "minikafka")
public final class ConsoleLogFilter implements Filter {
  private static final Formatter MESSAGES = new PatternFormatter();

  @Override
  public boolean isLoggable(LogRecord line) {
    if (line instanceof ExtLogRecord record
        && String.valueOf(line.getLoggerName()).startsWith("io.minikafka.")) {
      record.setMessage(
          Printable.of(String.valueOf(MESSAGES.formatMessage(record))),
          ExtLogRecord.FormatStyle.NO_FORMAT);
    }
    return !(line.getThrown() instanceof VertxException e
        && String.valueOf(e.getMessage()).contains("'Host' header is required"));
  }
}
