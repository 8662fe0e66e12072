package io.minikafka.storagenode;

import com.google.common.base.Throwables;
import io.minikafka.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Prints the log in the broker's format. The engines log a stack trace for every failed attempt to
 * reach a node. Unless the log is verbose, it has only their errors, on one line, and at most one a
 * minute from each class.
 */
final class NodeLog extends Handler {
  private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);
  private static final Formatter MESSAGES = new SimpleFormatter();
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS").withZone(ZoneId.systemDefault());

  /** These report normal events as errors, such as a poll of a ledger that is still empty. */
  private static final List<String> NOISY =
      List.of(
          "org.apache.bookkeeper.proto.ReadLacProcessorV3",
          "org.apache.bookkeeper.client.BookieInfoReader",
          "org.apache.bookkeeper.net.NetworkTopologyImpl");

  /** Held, because the log manager forgets the level of a logger that is collected. */
  private static final Logger OWN = Logger.getLogger("io.minikafka");

  private final boolean verbose;
  private final Map<String, Instant> quietUntil = new HashMap<>();

  private NodeLog(boolean verbose) {
    this.verbose = verbose;
  }

  static void install(boolean verbose) {
    LogManager.getLogManager().reset();
    Logger root = Logger.getLogger("");
    root.setLevel(verbose ? Level.INFO : Level.SEVERE);
    root.addHandler(new NodeLog(verbose));
    OWN.setLevel(verbose ? Level.FINE : Level.INFO);
  }

  static String rootCause(Throwable failure) {
    return Throwables.getRootCause(failure).toString();
  }

  @Override
  @SuppressWarnings("SystemOut")
  public synchronized void publish(LogRecord record) {
    String logger = String.valueOf(record.getLoggerName());
    Instant now = record.getInstant();
    if (!verbose && !logger.startsWith(OWN.getName())) {
      boolean firstStart = String.valueOf(record.getMessage()).contains("okay if it is the first");
      if (firstStart
          || NOISY.contains(logger)
          || now.isBefore(quietUntil.getOrDefault(logger, now))) {
        return;
      }
      quietUntil.put(logger, now.plus(REPEAT_INTERVAL));
    }
    Throwable thrown = record.getThrown();
    System.out.printf(
        "%s %-5s [%s] %s%n",
        TIME.format(now),
        levelName(record.getLevel()),
        logger.substring(logger.lastIndexOf('.') + 1),
        Printable.of(
            MESSAGES.formatMessage(record) + (thrown == null ? "" : ": " + rootCause(thrown))));
    if (verbose && thrown != null) {
      thrown.printStackTrace(System.out);
    }
  }

  private static String levelName(Level level) {
    return switch (level.getName()) {
      case "SEVERE" -> "ERROR";
      case "WARNING" -> "WARN";
      case "INFO" -> "INFO";
      default -> "DEBUG";
    };
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
