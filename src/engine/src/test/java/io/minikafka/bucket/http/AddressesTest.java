package io.minikafka.bucket.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.suite.Poll;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import okhttp3.Dns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class AddressesTest {
  private static final List<InetAddress> FIRST = parse("127.0.0.1");

  private volatile Dns nameServer = _ -> FIRST;
  private final Addresses addresses = new Addresses(host -> nameServer.lookup(host));

  @Test
  void onlyAHostThatWasNeverFoundIsUnknown() throws Exception {
    assertEquals(FIRST, addresses.lookup("s3"));
    nameServer =
        host -> {
          throw new UnknownHostException(host);
        };
    assertEquals(FIRST, addresses.lookup("s3"));
    assertThrows(UnknownHostException.class, () -> addresses.lookup("sts"));
  }

  @Test
  void aSilentNameServerIsAskedOnceAndItsLateResponseIsUsed() throws Exception {
    assertEquals(FIRST, addresses.lookup("s3"));
    var response = new CompletableFuture<List<InetAddress>>();
    var queries = new AtomicInteger();
    nameServer =
        _ -> {
          queries.incrementAndGet();
          return response.join();
        };
    for (int i = 0; i < 5; i++) {
      assertEquals(FIRST, addresses.lookup("s3"));
    }
    Poll.await(() -> queries.get() > 0);
    assertEquals(1, queries.get());
    response.complete(parse("127.0.0.2"));
    Poll.await(() -> addresses.lookup("s3").equals(response.join()));
  }

  static List<InetAddress> parse(String literals) {
    return Stream.of(literals.split(" ")).map(InetAddress::ofLiteral).toList();
  }
}
