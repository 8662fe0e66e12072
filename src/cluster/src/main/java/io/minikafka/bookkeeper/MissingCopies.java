package io.minikafka.bookkeeper;

import io.minikafka.membership.LedgerTotal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/**
 * Adds up the ledgers that have a copy on a lost bookie. BookKeeper's own list of them stays empty
 * until the recovery delay has passed, and never includes those of a refilling bookie.
 */
final class MissingCopies {
  final Set<String> lost;
  final Map<String, LedgerTotal> byBookie = new HashMap<>();
  LedgerTotal underReplicated = LedgerTotal.NONE;
  LedgerTotal unavailable = LedgerTotal.NONE;
  int mostCopies;

  /**
   * @param lost the IDs of the bookies whose copies do not count
   */
  MissingCopies(Set<String> lost) {
    this.lost = lost;
  }

  void add(LedgerMetadata ledger) {
    Set<String> affected = new HashSet<>();
    boolean noCopy = false;
    for (var fragment : ledger.getAllEnsembles().entrySet()) {
      // Recovery leaves an empty last fragment as it is.
      if (!ledger.isClosed() || fragment.getKey() <= ledger.getLastEntryId()) {
        List<String> gone =
            fragment.getValue().stream().map(BookieId::getId).filter(lost::contains).toList();
        affected.addAll(gone);
        noCopy |= gone.size() >= ledger.getWriteQuorumSize();
      }
    }
    if (affected.isEmpty()) {
      return;
    }
    LedgerTotal one = new LedgerTotal(1, ledger.getLength());
    affected.forEach(bookie -> byBookie.merge(bookie, one, LedgerTotal::plus));
    underReplicated = underReplicated.plus(one);
    unavailable = noCopy ? unavailable.plus(one) : unavailable;
    mostCopies = Math.max(mostCopies, ledger.getEnsembleSize());
  }
}
