package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.minikafka.cluster.ledger.ScrubStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;

/**
 * The {@link ScrubStore} as text in znodes below the shard's path: {@code scrub}, and {@code
 * corrupt/LEDGER}, which a refilling storage node also creates.
 */
final class ZooKeeperScrubStore implements ScrubStore {
  private final Znodes znodes;
  private final String corrupt;
  private final String progress;

  ZooKeeperScrubStore(BookKeeper client, String shardPath) {
    this.znodes = CopyInspector.znodes(client);
    this.corrupt = shardPath + "/corrupt";
    this.progress = shardPath + "/scrub";
  }

  @Override
  public SortedMap<Long, String> corruptLedgers() throws IOException {
    SortedMap<Long, String> ledgers = new TreeMap<>();
    try {
      for (String name : znodes.children(corrupt)) {
        Long id = Longs.tryParse(name);
        if (id != null) {
          znodes.text(corrupt + "/" + name).ifPresent(problem -> ledgers.put(id, problem));
        }
      }
      return ledgers;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public void markCorrupt(long ledger, String problem) throws IOException {
    put(corrupt, "");
    put(corrupt + "/" + ledger, problem);
  }

  @Override
  public void clearCorrupt(long ledger) throws IOException {
    try {
      znodes.delete(corrupt + "/" + ledger);
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /** A position that cannot be parsed only costs a new pass. */
  @Override
  public Progress progress() throws IOException {
    try {
      return znodes
          .text(progress)
          .filter(text -> text.matches("(-?\\d{1,18} ){3}-?\\d{1,18}"))
          .map(text -> Arrays.stream(text.split(" ", -1)).mapToLong(Long::parseLong).toArray())
          .map(fields -> new Progress(fields[0], fields[1], fields[2], fields[3]))
          .orElse(Progress.completedAt(0));
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public void save(Progress at) throws IOException {
    put(progress, at.completedMs() + " " + at.ledger() + " " + at.entry() + " " + at.lastLedger());
  }

  private void put(String path, String text) throws IOException {
    try {
      try {
        znodes.zk().setData(path, text.getBytes(UTF_8), -1);
      } catch (KeeperException.NoNodeException _) {
        znodes.create(path, text.getBytes(UTF_8), CreateMode.PERSISTENT);
      }
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }
}
