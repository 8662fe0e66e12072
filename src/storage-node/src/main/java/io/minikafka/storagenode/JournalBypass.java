package io.minikafka.storagenode;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.bookkeeper.proto.BookieProtocol;

/**
 * Writes large entries once instead of twice. BookKeeper fsyncs an entry in its journal, and later
 * copies it to an entry log. Here one thread takes the waiting entries through these steps:
 *
 * <ol>
 *   <li>Append them to the entry log, and fsync it.
 *   <li>Fsync their locations in the index. From now on they can be read.
 *   <li>Acknowledge those whose ledgers are still not fenced.
 * </ol>
 *
 * <p>A crash before step 2 leaves bytes that nothing refers to. A recovery fences a ledger before
 * it reads, so it either finds an entry or step 3 refuses it.
 */
final class JournalBypass {
  private static final System.Logger LOG = System.getLogger(JournalBypass.class.getName());

  /**
   * The size of an archive's entries. For a much smaller one, the second fsync would cost more than
   * the second write.
   */
  private static final int MIN_ENTRY_BYTES = 64 << 10;

  /** Entries beyond this go to the journal, which makes their clients wait. */
  private static final int MAX_QUEUED_BYTES = 32 << 20;

  @SuppressWarnings("ArrayRecordComponent")
  private record Append(ByteBuf entry, byte[] masterKey, IntConsumer done) {}

  private final EntryStore store;
  private final BlockingQueue<Append> queue = new LinkedBlockingQueue<>();
  private final Semaphore freeBytes = new Semaphore(MAX_QUEUED_BYTES);

  JournalBypass(EntryStore store) {
    this.store = store;
  }

  /**
   * @param failed told why the process must end
   */
  void start(Consumer<String> failed) {
    Thread.ofPlatform().daemon().name("minikafka-journal-bypass").start(() -> run(failed));
  }

  /** See {@link EntryStore#journaled}. */
  void journaled(long ledger) {
    store.journaled(ledger);
  }

  /**
   * Takes over the entry, or returns false if it belongs in the journal. Never blocks.
   *
   * @param done told the response's code
   */
  boolean offer(ByteBuf entry, byte[] masterKey, IntConsumer done) {
    int bytes = entry.readableBytes();
    if (bytes < MIN_ENTRY_BYTES
        || !store.accepts(EntryStore.ledgerId(entry), masterKey)
        || !freeBytes.tryAcquire(bytes)) {
      return false;
    }
    queue.add(new Append(entry, masterKey, done));
    return true;
  }

  private void run(Consumer<String> failed) {
    List<Append> batch = new ArrayList<>();
    try {
      while (true) {
        batch.add(queue.take());
        queue.drainTo(batch);
        boolean stored = store(batch);
        batch.forEach(append -> respond(append, stored));
        batch.clear();
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      failed.accept("the bookie failed: " + NodeLog.rootCause(e));
    }
  }

  private boolean store(List<Append> batch) {
    try {
      store.store(batch.stream().map(Append::entry).toList());
      return true;
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "Cannot store %d entries: %s".formatted(batch.size(), NodeLog.rootCause(e)));
      return false;
    }
  }

  private void respond(Append append, boolean stored) {
    boolean accepted =
        stored && store.isWritable(EntryStore.ledgerId(append.entry), append.masterKey);
    freeBytes.release(append.entry.readableBytes());
    append.entry.release();
    // A response from here has no code for "fenced". The client learns that from ZooKeeper.
    append.done.accept(accepted ? BookieProtocol.EOK : BookieProtocol.EIO);
  }
}
