package io.minikafka.cluster.ledger;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/** Shows a {@link MemoryStorage} as the nodes {@code a} and {@code b}, which have faults. */
public final class TwoCopies {
  private static final List<String> NODES = List.of("a", "b");
  private static final byte[] MISSING = new byte[0];

  private record Copy(String node, long ledger, long entry) {}

  public final MemoryStorage storage = new MemoryStorage();

  /** The nodes that do not respond to reads. */
  public final Set<String> down = new HashSet<>();

  /** The nodes that store every new ledger's first entry wrongly. */
  public final Set<String> failing = new HashSet<>();

  private final Map<Copy, byte[]> bad = new HashMap<>();

  public void flip(String node, long ledger, int entry, int position) {
    byte[] bytes = storage.entries(ledger).get(entry).clone();
    bytes[position] ^= 1;
    bad.put(new Copy(node, ledger, entry), bytes);
  }

  public void drop(String node, long ledger, int entry) {
    bad.put(new Copy(node, ledger, entry), MISSING);
  }

  /** As if the node had its old disk back. */
  public void heal(String node) {
    bad.keySet().removeIf(copy -> copy.node.equals(node));
  }

  public MemoryStorage.Client connect() {
    return storage.new Client() {
      @Override
      public LedgerWriter create() throws IOException {
        LedgerWriter writer = super.create();
        failing.forEach(node -> drop(node, writer.id(), 0));
        return writer;
      }

      @Override
      public LedgerReader open(long id) throws IOException {
        return new Reader(id, super.open(id));
      }

      @Override
      public LedgerReader fence(long id) throws IOException {
        return new Reader(id, super.fence(id));
      }
    };
  }

  private final class Reader implements LedgerReader {
    private final long ledger;
    private final LedgerReader intact;

    Reader(long ledger, LedgerReader intact) {
      this.ledger = ledger;
      this.intact = intact;
    }

    @Override
    public End end() throws IOException {
      return intact.end();
    }

    @Override
    public List<byte[]> read(long first, int count) throws IOException {
      if (down.containsAll(NODES)) {
        throw new IOException("the storage nodes did not respond");
      }
      if (inspect(first, count).stream().anyMatch(entry -> entry.intactCopies() == 0)) {
        throw new CorruptEntryException("digest mismatch");
      }
      return intact.read(first, count);
    }

    @Override
    public List<EntryCopies> inspect(long first, int count) {
      return LongStream.range(first, first + count).mapToObj(this::copies).toList();
    }

    private EntryCopies copies(long entry) {
      List<String> badNodes = new ArrayList<>();
      byte[] best = MISSING;
      int good = 0;
      for (String node : NODES.stream().filter(name -> !down.contains(name)).toList()) {
        byte[] wrong = bad.get(new Copy(node, ledger, entry));
        if (wrong == null) {
          good++;
        } else {
          badNodes.add(node);
          best = wrong.length > 0 ? wrong : best;
        }
      }
      byte[] bytes = good > 0 ? storage.entries(ledger).get((int) entry) : best;
      return new EntryCopies(bytes, good, badNodes, List.copyOf(down));
    }

    @Override
    public void close() {}
  }
}
