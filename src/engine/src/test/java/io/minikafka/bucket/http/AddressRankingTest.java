package io.minikafka.bucket.http;

import static io.minikafka.bucket.http.AddressesTest.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AddressRankingTest {
  private static final InetAddress IPV4 = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress IPV6 = InetAddress.ofLiteral("::1");
  private static final List<InetAddress> BOTH = List.of(IPV4, IPV6);

  private final AtomicLong nanos = new AtomicLong();
  private final AddressRanking ranking = new AddressRanking(nanos::get);

  @Test
  void aMarkExpires() {
    ranking.onFailure(IPV4);
    nanos.addAndGet(AddressRanking.MARK_NANOS - 1);
    assertEquals(BOTH.reversed(), ranking.choose(BOTH));
    assertTrue(ranking.hasBetter(IPV4, BOTH));
    nanos.incrementAndGet();
    assertFalse(ranking.hasBetter(IPV4, BOTH));
    assertEquals(BOTH, ranking.choose(BOTH));
  }

  @Test
  void aSuccessClearsAMark() {
    ranking.onFailure(IPV4);
    ranking.onSuccess(IPV4);
    assertEquals(BOTH, ranking.choose(BOTH));
  }

  @Test
  void aSlowAddressIsBetterThanOneThatHasFailed() {
    ranking.onFailure(IPV6);
    ranking.onStall(IPV6);
    ranking.onStall(IPV4);
    assertEquals(BOTH, ranking.choose(BOTH));
    assertFalse(ranking.hasBetter(IPV4, BOTH));
  }

  @Test
  void anOutageTriesOneAddressOfEachFamilyAtOnceAndEveryAddressInTurn() {
    List<InetAddress> all = parse("127.0.0.1 127.0.0.2 127.0.0.3 127.0.0.4 ::1 ::2 ::3 ::4");
    assertEquals(parse("127.0.0.1 127.0.0.2 ::1"), ranking.choose(all));
    all.forEach(ranking::onFailure);
    Set<InetAddress> tried = new HashSet<>();
    for (int i = 0; i < 4; i++) {
      List<InetAddress> chosen = ranking.choose(all);
      assertEquals(2, chosen.size());
      tried.addAll(chosen);
      chosen.forEach(ranking::onFailure);
    }
    assertEquals(Set.copyOf(all), tried);
  }

  @Test
  void onlyTheLatestMarksAreKept() {
    ranking.onFailure(IPV4);
    for (int i = 0; i < 100; i++) {
      ranking.onFailure(InetAddress.ofLiteral("127.0.1." + i));
    }
    assertEquals(BOTH, ranking.choose(BOTH));
  }
}
