package io.minikafka.it.cluster;

import io.minikafka.interop.clients.Bank;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Feeds the {@link Bank}'s Streams application, which is never restarted. */
public final class StreamsTotals implements Workload {
  private final Bank bank;
  private final Background feeding;
  private volatile boolean stopped;

  public StreamsTotals(Map<String, Object> config, Path dir, String... moreSettings)
      throws Exception {
    bank = new Bank(config, dir);
    Stream<String> settings =
        Stream.of(
            "request.timeout.ms=3000",
            "socket.connection.setup.timeout.ms=1000",
            "socket.connection.setup.timeout.max.ms=1000",
            // Also how long a JoinGroup request waits for a silent broker.
            "max.poll.interval.ms=15000");
    bank.startApplication(Stream.concat(settings, Stream.of(moreSettings)).toArray(String[]::new));
    feeding = new Background("transfers", this::feed);
  }

  private void feed() throws Exception {
    while (!stopped || bank.applied() < bank.sent()) {
      if (!stopped) {
        bank.sendTransfer();
      }
      bank.poll();
    }
  }

  @Override
  public BooleanSupplier progress() {
    int mark = bank.sent();
    return () -> bank.applied() > mark;
  }

  @Override
  public void check() {
    feeding.check();
  }

  @Override
  public BooleanSupplier finish() {
    stopped = true;
    return feeding::isDone;
  }

  @Override
  public String verify() throws Exception {
    check();
    bank.verify();
    return "Streams: %d transfers, exact totals".formatted(bank.sent());
  }

  @Override
  public String toString() {
    return bank.toString();
  }

  @Override
  public void close() {
    feeding.close();
    bank.close();
  }
}
