package io.minikafka.cluster.ledger;

import java.util.List;

/**
 * The state of every copy of one entry.
 *
 * @param bytes the content of an intact copy, or of a corrupt copy if none is intact; empty if no
 *     node returned any
 * @param bad the nodes or objects whose copy is corrupt or missing
 * @param unchecked the nodes that did not respond, or are still being refilled from an intact copy
 */
@SuppressWarnings("ArrayRecordComponent")
public record EntryCopies(
    byte[] bytes, int intactCopies, List<String> bad, List<String> unchecked) {

  /** Whether every copy was checked, and none is intact. */
  public boolean isLost() {
    return intactCopies == 0 && unchecked.isEmpty();
  }

  /** Whether waiting for a storage node may still produce an intact copy. */
  public boolean isUnavailable() {
    return intactCopies == 0 && !unchecked.isEmpty();
  }
}
