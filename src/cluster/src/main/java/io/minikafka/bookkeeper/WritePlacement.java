package io.minikafka.bookkeeper;

import io.minikafka.bookkeeper.peer.FreeSpacePlacement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.bookkeeper.client.BKException.BKNotEnoughBookiesException;
import org.apache.bookkeeper.net.BookieId;

/**
 * Places a broker's ledgers. If no other bookie is left, it takes one that has just failed a write
 * and is still registered. Otherwise a short stall of two nodes, as on shared disks, would end the
 * leader. The append's own timeout limits these attempts.
 *
 * <p>BookKeeper instantiates this class. Any thread.
 */
public final class WritePlacement extends FreeSpacePlacement {
  @Override
  public PlacementResult<BookieId> replaceBookie(
      int size,
      int writeQuorum,
      int ackQuorum,
      Map<String, byte[]> tags,
      List<BookieId> ensemble,
      BookieId replaced,
      Set<BookieId> failed)
      throws BKNotEnoughBookiesException {
    try {
      return super.replaceBookie(size, writeQuorum, ackQuorum, tags, ensemble, replaced, failed);
    } catch (BKNotEnoughBookiesException _) {
      return super.replaceBookie(size, writeQuorum, ackQuorum, tags, ensemble, replaced, Set.of());
    }
  }
}
