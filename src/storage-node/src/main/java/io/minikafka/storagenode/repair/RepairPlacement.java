package io.minikafka.storagenode.repair;

import io.minikafka.bookkeeper.peer.FreeSpacePlacement;
import org.apache.bookkeeper.client.BookieInfoReader.BookieInfo;

/**
 * Places the copies that replace those of a lost node. It leaves a copy missing rather than fill a
 * node, because a cluster of full nodes cannot even delete. BookKeeper instantiates this class.
 */
public final class RepairPlacement extends FreeSpacePlacement {
  /** Above the brokers' limit, so that the last ledgers of a full cluster still find a node. */
  private static final int REPAIR_LIMIT_PERCENT = 90;

  static long spareBytes(BookieInfo volume) {
    return bytesBelow(REPAIR_LIMIT_PERCENT, volume);
  }

  @Override
  protected boolean accepts(BookieInfo volume) {
    return spareBytes(volume) > 0;
  }
}
