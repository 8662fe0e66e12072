package io.minikafka.bucket.s3;

import static io.minikafka.bucket.ScriptedServer.error;
import static io.minikafka.bucket.ScriptedServer.respond;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.minikafka.LogLines;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.ConditionalWriteProbe;
import io.minikafka.bucket.IfMatchBucket;
import io.minikafka.bucket.ScriptedServer;
import io.minikafka.bucket.ScriptedServer.Received;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The form of If-Match, on servers that compare it with an object's version in various ways. */
@Timeout(120)
@Extended
class IfMatchQuotesTest {
  private interface Comparison {
    boolean matches(String path, String header, String version);
  }

  private static final Comparison STRICT = (_, header, version) -> header.equals(quote(version));
  private static final Comparison CEPH = (_, header, version) -> header.equals(version);
  private static final String KEY = "/logs/key";
  private static final byte[] CONTENT = "a".getBytes(UTF_8);

  private final Map<String, String> versions = new ConcurrentHashMap<>(Map.of(KEY, "0"));
  private int writes;
  private volatile Comparison comparison = CEPH;
  private volatile boolean failsScratchWrites;

  @AutoClose private final ScriptedServer server = new ScriptedServer();
  @AutoClose private final BucketClient bucket = Buckets.open("s3://logs", server.environment());

  IfMatchQuotesTest() throws IOException {
    server.script(exchange -> process(exchange).handle(exchange));
  }

  @Test
  void aClustersProbePassesOnCeph() throws IOException {
    ConditionalWriteProbe.check(bucket);
    assertEquals(Set.of(KEY), versions.keySet());
  }

  @Test
  void aSingleBrokerReplacesItsOwnerOnCeph() throws IOException {
    versions.put("/logs/deployment", "0");
    var owner = new BucketOwnerStore(bucket);
    assertTrue(owner.write("new owner".getBytes(UTF_8), owner.read().orElseThrow().etag()));
  }

  @Test
  void cephIsProbedOnceAndStillRejectsAnOldVersion() throws IOException {
    String first = bucket.replace("key", quote("0"), CONTENT).orElseThrow();
    assertEquals(Set.of(KEY), versions.keySet());
    server.received.clear();
    assertTrue(bucket.replace("key", first, CONTENT).isPresent());
    assertEquals(Optional.empty(), bucket.replace("key", first, CONTENT));
    assertEquals(List.of(KEY, KEY), server.received.stream().map(Received::target).toList());
  }

  @Test
  void anOrdinaryConflictCausesNoProbe() throws IOException {
    comparison = STRICT;
    assertEquals(Optional.empty(), bucket.replace("key", quote("old"), CONTENT));
    assertTrue(bucket.replace("key", quote("0"), CONTENT).isPresent());
    assertTrue(server.received.stream().allMatch(request -> request.target().equals(KEY)));
  }

  @Test
  void aRealKeysRejectionDoesNotDecide() throws IOException {
    comparison =
        (path, header, version) ->
            CEPH.matches(path, header, version)
                || (!path.equals(KEY) && STRICT.matches(path, header, version));
    assertKeepsQuotes();
  }

  @Test
  void aServerThatIgnoresAnUnquotedConditionIsRefused() throws IOException {
    comparison = (_, header, _) -> !header.startsWith("\"");
    assertKeepsQuotes();
    var refusal = assertThrows(BucketException.class, () -> ConditionalWriteProbe.check(bucket));
    assertEquals(Kind.REFUSED, refusal.kind());
  }

  @Test
  void aServerThatRejectsBothFormsKeepsTheQuotes() throws IOException {
    comparison = (_, _, _) -> false;
    assertKeepsQuotes();
  }

  @Test
  void aFailedProbeIsLoggedOnce() throws IOException {
    comparison = (_, _, _) -> false;
    try (var log = new LogLines(IfMatchBucket.class.getName())) {
      assertEquals(Optional.empty(), bucket.replace("key", quote("0"), CONTENT));
      assertEquals(Optional.empty(), bucket.replace("key", quote("0"), CONTENT));
      assertEquals(1, log.lines().size());
    }
  }

  @Test
  void anOutageDuringTheProbeDecidesNothing() throws IOException {
    failsScratchWrites = true;
    var failure =
        assertThrows(BucketException.class, () -> bucket.replace("key", quote("0"), CONTENT));
    assertEquals(Kind.UNAVAILABLE, failure.kind());
    failsScratchWrites = false;
    assertTrue(bucket.replace("key", quote("0"), CONTENT).isPresent());
  }

  private void assertKeepsQuotes() throws IOException {
    for (int i = 0; i < 2; i++) {
      assertFalse(bucket.replace("key", quote("0"), CONTENT).isPresent());
    }
    assertEquals(Map.of(KEY, "0"), versions);
    assertEquals(
        List.of(quote("0"), quote("0")),
        server.received.stream()
            .filter(request -> request.method().equals("PUT") && request.target().equals(KEY))
            .map(request -> request.headers().getFirst("If-Match"))
            .toList());
  }

  private synchronized HttpHandler process(HttpExchange request) {
    String path = request.getRequestURI().getPath();
    String version = versions.get(path);
    if (request.getRequestMethod().equals("GET")) {
      return version == null
          ? error(404, "NoSuchKey", "")
          : respond(200, "a", "ETag", quote(version));
    }
    if (request.getRequestMethod().equals("DELETE")) {
      versions.remove(path);
      return respond(204, "");
    }
    String ifMatch = request.getRequestHeaders().getFirst("If-Match");
    if (failsScratchWrites && ifMatch != null && !path.equals(KEY)) {
      return error(500, "InternalError", "");
    }
    if (version == null
        ? ifMatch != null
        : ifMatch == null || !comparison.matches(path, ifMatch, version)) {
      return error(412, "PreconditionFailed", "");
    }
    versions.put(path, Integer.toString(++writes));
    return respond(200, "", "ETag", quote(Integer.toString(writes)));
  }

  private static String quote(String version) {
    return '"' + version + '"';
  }
}
