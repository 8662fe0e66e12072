package io.minikafka.bookkeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.membership.LedgerTotal;
import io.minikafka.suite.Extended;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.Test;

@Extended
class MissingCopiesTest {
  private final MissingCopies copies = new MissingCopies(Set.of("x", "y"));

  private static LedgerMetadataBuilder ledger(String... firstEnsemble) {
    return LedgerMetadataBuilder.create()
        .withId(1)
        .withEnsembleSize(2)
        .withWriteQuorumSize(2)
        .withAckQuorumSize(2)
        .newEnsembleEntry(0, ensemble(firstEnsemble));
  }

  private static List<BookieId> ensemble(String... ids) {
    return Stream.of(ids).map(BookieId::parse).toList();
  }

  private void addClosed(LedgerMetadataBuilder ledger, long lastEntry) {
    copies.add(ledger.withClosedState().withLastEntryId(lastEntry).withLength(100).build());
  }

  @Test
  void lostCopiesInDifferentFragmentsLeaveTheLedgerReadable() {
    addClosed(ledger("a", "x").newEnsembleEntry(5, ensemble("a", "y")), 9);
    addClosed(ledger("a", "b"), 9);
    LedgerTotal one = new LedgerTotal(1, 100);
    assertEquals(one, copies.underReplicated);
    assertEquals(Map.of("x", one, "y", one), copies.byBookie);
    assertEquals(LedgerTotal.NONE, copies.unavailable);
  }

  @Test
  void anOpenLedgerWithoutAnyCopyIsUnavailable() {
    copies.add(ledger("x", "y").build());
    assertEquals(new LedgerTotal(1, 0), copies.unavailable);
  }

  @Test
  void emptyFragmentsOfClosedLedgersDoNotCount() {
    addClosed(ledger("x", "y"), -1);
    addClosed(ledger("a", "b").newEnsembleEntry(5, ensemble("a", "x")), 4);
    assertEquals(LedgerTotal.NONE, copies.underReplicated);
  }
}
