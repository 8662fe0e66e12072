package io.minikafka.cluster.ledger;

import io.minikafka.cluster.format.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The storage nodes of one cluster, in memory. It does the least that the contracts allow: readers
 * of an open ledger miss its last entry, and IDs do not increase. Any thread.
 */
public final class MemoryStorage {
  private static final int HEARTBEAT_BYTES = new LogEntry.Builder(0).take().length;

  /** Runs before and after every call of a {@link Client}, without locks. */
  public interface Observer {
    /**
     * @param step such as "before create" or "after compareAndSet"
     * @throws IOException to fail the call; after it, the call has taken effect all the same
     */
    void on(String step) throws IOException;
  }

  private static final class Ledger {
    final List<byte[]> entries = new ArrayList<>();
    boolean closed;
  }

  private interface Call<T> {
    T run() throws IOException;
  }

  private final ScrubStore scrubStore = new MemoryScrubStore();

  // Guarded by this.
  private final Map<Long, Ledger> ledgers = new TreeMap<>();
  private Optional<RootStore.Versioned> root = Optional.empty();
  private long created;
  private long usedBytes;
  private long totalBytes = 1L << 40;

  /** One broker's connection. */
  public Client connect() {
    return new Client();
  }

  public synchronized void limitTotalBytes(long bytes) {
    totalBytes = bytes;
  }

  public synchronized long usedBytes() {
    return usedBytes;
  }

  public synchronized Set<Long> ledgerIds() {
    return new TreeSet<>(ledgers.keySet());
  }

  /** A ledger's entries; changing the list corrupts the ledger. */
  public synchronized List<byte[]> entries(long id) {
    return ledgers.get(id).entries;
  }

  public synchronized void loseRoot() {
    root = Optional.empty();
  }

  /** An independent copy, as a crash of every broker would leave it now. */
  public synchronized MemoryStorage copy() {
    MemoryStorage copy = new MemoryStorage();
    ledgers.forEach((id, ledger) -> {
      Ledger same = new Ledger();
      same.entries.addAll(ledger.entries);
      same.closed = ledger.closed;
      copy.ledgers.put(id, same);
    });
    copy.root = root;
    copy.created = created;
    copy.usedBytes = usedBytes;
    copy.totalBytes = totalBytes;
    return copy;
  }

  /** Writes a zip file with the entries {@code root} and {@code LEDGER/open|closed/ENTRY}. */
  public synchronized void save(Path file) throws IOException {
    try (var out = new ZipOutputStream(Files.newOutputStream(file))) {
      out.putNextEntry(new ZipEntry("root"));
      out.write(root.orElseThrow().value());
      for (var ledger : ledgers.entrySet()) {
        String state = ledger.getValue().closed ? "closed" : "open";
        List<byte[]> entries = ledger.getValue().entries;
        for (int i = 0; i < entries.size(); i++) {
          out.putNextEntry(new ZipEntry("%d/%s/%d".formatted(ledger.getKey(), state, i)));
          out.write(entries.get(i));
        }
      }
    }
  }

  /** Fills an empty storage from what {@link #save} wrote. */
  public synchronized void load(Path file) throws IOException {
    try (var in = new ZipInputStream(Files.newInputStream(file))) {
      in.getNextEntry();
      root = Optional.of(new RootStore.Versioned(in.readAllBytes(), 0));
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        String[] name = entry.getName().split("/", -1);
        Ledger ledger = ledgers.computeIfAbsent(Long.parseLong(name[0]), _ -> new Ledger());
        ledger.closed = name[1].equals("closed");
        ledger.entries.add(in.readAllBytes());
        usedBytes += ledger.entries.getLast().length;
      }
    }
    created = Collections.max(ledgers.keySet()) + 8;
  }

  private Ledger existing(long id) throws NoSuchLedgerException {
    Ledger ledger = ledgers.get(id);
    if (ledger == null) {
      throw new NoSuchLedgerException(id);
    }
    return ledger;
  }

  /** Appends complete before they return, unless {@link #holdAppends} was called. */
  public class Client implements Ledgers, RootStore {
    private volatile Observer observer = _ -> {};
    private volatile boolean hidesFencing;

    // Guarded by itself.
    private final Queue<Runnable> held = new ArrayDeque<>();
    private boolean holding;

    public void observe(Observer next) {
      observer = next;
    }

    /** Lets heartbeats to a fenced ledger seem to succeed, so a deposed leader runs on longer. */
    public void hideFencingFromHeartbeats(boolean hide) {
      hidesFencing = hide;
    }

    /** Appends stay in flight, neither stored nor confirmed, until they are released. */
    public void holdAppends() {
      synchronized (held) {
        holding = true;
      }
    }

    public int heldAppends() {
      synchronized (held) {
        return held.size();
      }
    }

    /** Lets the oldest held append go on, and returns whether there was one. */
    public boolean releaseOne() {
      return release(true);
    }

    /** Lets all appends go on, also later ones. */
    public void releaseAppends() {
      boolean more = true;
      while (more) {
        more = release(false);
      }
    }

    private boolean release(boolean keepHolding) {
      Runnable next;
      synchronized (held) {
        next = held.poll();
        holding &= next != null || keepHolding;
      }
      if (next != null) {
        next.run();
      }
      return next != null;
    }

    private <T> T call(String name, Call<T> call) throws IOException {
      observer.on("before " + name);
      T result;
      synchronized (MemoryStorage.this) {
        result = call.run();
      }
      observer.on("after " + name);
      return result;
    }

    @Override
    public LedgerWriter create() throws IOException {
      return call(
          "create",
          () -> {
            long id = created++ ^ 0b101;
            ledgers.put(id, new Ledger());
            return new Writer(id, existing(id));
          });
    }

    @Override
    public LedgerReader open(long id) throws IOException {
      return call("open", () -> new Reader(id, existing(id)));
    }

    @Override
    public LedgerReader fence(long id) throws IOException {
      return call(
          "fence",
          () -> {
            existing(id).closed = true;
            return new Reader(id, existing(id));
          });
    }

    @Override
    public Set<Long> list() throws IOException {
      return call("list", MemoryStorage.this::ledgerIds);
    }

    @Override
    public void delete(long id) throws IOException {
      call(
          "delete",
          () -> {
            Ledger gone = ledgers.remove(id);
            if (gone != null) {
              gone.closed = true;
              gone.entries.forEach(entry -> usedBytes -= entry.length);
            }
            return id;
          });
    }

    @Override
    public ScrubStore scrubStore() {
      return scrubStore;
    }

    @Override
    public Space space() throws IOException {
      return call(
          "space",
          () -> {
            long limit = totalBytes / 100 * 85;
            long reserve = Math.max(0, totalBytes - usedBytes) / 2;
            return new Space(Math.max(0, limit - usedBytes), limit, reserve);
          });
    }

    @Override
    public Optional<Versioned> read() throws IOException {
      return call("readRoot", () -> root);
    }

    @Override
    public boolean compareAndSet(long expectedVersion, byte[] value) throws IOException {
      return call(
          "compareAndSet",
          () -> {
            boolean matches = root.map(Versioned::version).orElse(ABSENT) == expectedVersion;
            if (matches) {
              root = Optional.of(new Versioned(value, expectedVersion + 1));
            }
            return matches;
          });
    }

    /** Override this to make the leader roll its log. */
    protected boolean isOnFullNodes(long ledgerId) {
      return false;
    }

    private final class Writer implements LedgerWriter {
      private final long id;
      private final Ledger ledger;
      private volatile boolean failed;

      Writer(long id, Ledger ledger) {
        this.id = id;
        this.ledger = ledger;
      }

      @Override
      public long id() {
        return id;
      }

      @Override
      public CompletableFuture<Void> append(byte[] entry) {
        if (entry.length < 1 || entry.length > MAX_ENTRY_BYTES) {
          throw new AssertionError("an entry of " + entry.length + " bytes");
        }
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        synchronized (held) {
          if (holding) {
            held.add(() -> store(entry, confirmed));
            return confirmed;
          }
        }
        store(entry, confirmed);
        return confirmed;
      }

      private void store(byte[] entry, CompletableFuture<Void> confirmed) {
        try {
          call(
              "append",
              () -> {
                if (hidesFencing && ledger.closed && entry.length == HEARTBEAT_BYTES) {
                  return true;
                }
                if (failed || ledger.closed || usedBytes + entry.length > totalBytes) {
                  throw new IOException(failed || ledger.closed ? "fenced" : "full");
                }
                usedBytes += entry.length;
                return ledger.entries.add(entry);
              });
          confirmed.complete(null);
        } catch (IOException e) {
          failed = true;
          confirmed.completeExceptionally(e);
        }
      }

      @Override
      public boolean shouldRoll(long bytes) {
        return isOnFullNodes(id);
      }

      @Override
      public void close() throws IOException {
        call("close", () -> ledger.closed = true);
      }
    }

    private final class Reader implements LedgerReader {
      private final long id;
      private final Ledger ledger;
      private long knownEntries;

      Reader(long id, Ledger ledger) {
        this.id = id;
        this.ledger = ledger;
      }

      @Override
      public End end() throws IOException {
        return call(
            "end",
            () -> {
              knownEntries = Math.max(0, existing(id).entries.size() - (ledger.closed ? 0 : 1));
              return new End(knownEntries, ledger.closed);
            });
      }

      @Override
      public List<byte[]> read(long first, int count) throws IOException {
        return call(
            "read",
            () -> {
              if (count < 1 || first + count > knownEntries) {
                throw new AssertionError("a read beyond the known end of ledger " + id);
              }
              return List.copyOf(existing(id).entries.subList((int) first, (int) first + count));
            });
      }

      @Override
      public void close() {}
    }
  }
}
