package io.minikafka.cluster.ledger;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A deliberate bug: an entry is confirmed at once, and stored only when the next one comes. */
public final class EarlyConfirmation implements Ledgers {
  private final Ledgers ledgers;

  private EarlyConfirmation(Ledgers ledgers) {
    this.ledgers = ledgers;
  }

  public static Ledgers of(Ledgers ledgers) {
    return new EarlyConfirmation(ledgers);
  }

  @Override
  public LedgerWriter create() throws IOException {
    LedgerWriter writer = ledgers.create();
    return new LedgerWriter() {
      private Runnable storePrevious = () -> {};

      @Override
      public long id() {
        return writer.id();
      }

      @Override
      public CompletableFuture<Void> append(byte[] entry) {
        storePrevious.run();
        storePrevious = () -> writer.append(entry).join();
        return CompletableFuture.completedFuture(null);
      }

      @Override
      public void close() throws IOException {
        storePrevious.run();
        writer.close();
      }
    };
  }

  @Override
  public LedgerReader open(long id) throws IOException {
    return ledgers.open(id);
  }

  @Override
  public LedgerReader fence(long id) throws IOException {
    return ledgers.fence(id);
  }

  @Override
  public Set<Long> list() throws IOException {
    return ledgers.list();
  }

  @Override
  public void delete(long id) throws IOException {
    ledgers.delete(id);
  }

  @Override
  public ScrubStore scrubStore() {
    return ledgers.scrubStore();
  }

  @Override
  public Space space() throws IOException {
    return ledgers.space();
  }
}
