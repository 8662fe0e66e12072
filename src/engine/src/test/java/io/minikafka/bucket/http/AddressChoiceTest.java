package io.minikafka.bucket.http;

import static io.minikafka.bucket.http.AddressChoice.Outcome.FAILED;
import static io.minikafka.bucket.http.AddressChoice.Outcome.STALLED;
import static io.minikafka.bucket.http.AddressChoice.Outcome.TIMED_OUT;
import static io.minikafka.bucket.http.AddressChoice.Outcome.WORKED;
import static io.minikafka.bucket.http.AddressesTest.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.http.AddressChoice.Outcome;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AddressChoiceTest {
  private static final InetAddress IPV4 = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress IPV6 = InetAddress.ofLiteral("::1");
  private static final List<InetAddress> BOTH = List.of(IPV4, IPV6);

  private long nanos;
  private final AddressChoice choice = new AddressChoice(() -> nanos);

  @Test
  void aLateErrorIsASingleError() {
    request(IPV4, WORKED);
    request(IPV4, STALLED, FAILED);
    request(IPV4, WORKED);
  }

  @Test
  void anAddressThatHasFailedIsTriedAfterATimeoutButNotAfterOneStall() {
    request(IPV4, FAILED);
    request(IPV6, WORKED);
    request(IPV6, STALLED);
    request(IPV6, WORKED);
    request(IPV6, STALLED, TIMED_OUT);
    request(IPV4, WORKED);
  }

  @Test
  void aLateSuccessDoesNotLeadBackToASlowAddress() {
    request(IPV4, WORKED);
    var slow = request(IPV4, STALLED);
    request(IPV6, WORKED);
    slow.report(IPV4, WORKED);
    request(IPV6, WORKED);
  }

  @Test
  void anAddressThatLeavesTheNameKeepsItsConnectionsUntilAFault() {
    request(IPV4, WORKED);
    List<InetAddress> rotated = parse("127.0.0.2 127.0.0.3");
    assertEquals(rotated, candidates(rotated));
    assertTrue(choice.begin(true).mayReuse(IPV4));
    fail(IPV4);
    assertFalse(choice.begin(true).mayReuse(IPV4));
  }

  @Test
  void anOutageTriesOneAddressOfEachFamilyAtOnceAndEveryAddressInTurn() {
    List<InetAddress> all = parse("127.0.0.1 127.0.0.2 127.0.0.3 127.0.0.4 ::1 ::2 ::3 ::4");
    assertEquals(parse("127.0.0.1 127.0.0.2 ::1"), candidates(all));
    all.forEach(this::fail);
    Set<InetAddress> tried = new HashSet<>();
    for (int i = 0; i < 4; i++) {
      List<InetAddress> chosen = candidates(all);
      assertEquals(2, chosen.size());
      tried.addAll(chosen);
      chosen.forEach(this::fail);
    }
    assertEquals(Set.copyOf(all), tried);
  }

  @Test
  void onlyTheLatestMarksAreKept() {
    fail(IPV4);
    for (int i = 0; i < 100; i++) {
      fail(InetAddress.ofLiteral("127.0.1." + i));
    }
    assertEquals(BOTH, candidates(BOTH));
  }

  @Test
  void aMarkLastsFiveMinutes() {
    request(IPV4, FAILED);
    request(IPV6, WORKED);
    nanos += AddressChoice.FORGET_NANOS - 1;
    request(IPV6, STALLED);
    request(IPV6, WORKED);
    nanos++;
    request(IPV6, STALLED);
    request(IPV4, WORKED);
  }

  @Test
  void anAddressThatReturnsToTheNameIsRechecked() {
    request(IPV4, WORKED);
    assertEquals(List.of(IPV6), candidates(List.of(IPV6)));
    choice.begin(true).report(IPV6, WORKED);
    request(IPV6, WORKED);
    assertEquals(List.of(), choice.takeRechecks());
    nanos += AddressChoice.FORGET_NANOS;
    assertEquals(List.of(IPV4), choice.takeRechecks());
    assertEquals(List.of(), choice.takeRechecks());
  }

  private AddressChoice.Attempt request(InetAddress expected, Outcome... outcomes) {
    assertEquals(expected, candidates(BOTH).getFirst());
    var attempt = choice.begin(true);
    List.of(outcomes).forEach(outcome -> attempt.report(expected, outcome));
    return attempt;
  }

  private void fail(InetAddress address) {
    choice.begin(true).report(address, FAILED);
  }

  private List<InetAddress> candidates(List<InetAddress> all) {
    return choice.candidates(all, choice.begin(true).trial);
  }
}
