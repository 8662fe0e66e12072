package io.minikafka.cli.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.PacedBucket;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.WriteLimit;
import io.minikafka.cli.bucket.BucketReport.Result;
import io.minikafka.cli.bucket.BucketReport.Setup;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BucketChecksTest {
  private static final Set<String> OTHERS = Set.of("cluster/1/lease", "probe/another");

  private final AtomicLong nanos = new AtomicLong();
  private final MemoryBucket server = new MemoryBucket();
  private final ScratchObjects scratch = new ScratchObjects(server);

  @BeforeEach
  void storeABrokersObjects() {
    OTHERS.forEach(key -> server.objects().put(key, new byte[1]));
  }

  /** The safety of each setup, and the check that has not passed. */
  private static String summary(BucketReport report) {
    return report.safety(Setup.BUCKET)
        + " "
        + report.safety(Setup.CLUSTER)
        + report.checks().stream()
            .filter(check -> check.result() != Result.PASSED)
            .map(check -> " " + check.name() + " " + check.result())
            .findFirst()
            .orElse("");
  }

  private void assertFinds(String expected) throws IOException {
    assertFinds(expected, server, scratch);
  }

  private void assertFinds(String expected, ConditionalBucket client, ScratchObjects objects)
      throws IOException {
    assertEquals(expected, summary(new BucketChecks(client, objects, nanos::get).run()));
    objects.deleteAll();
    assertEquals(OTHERS, server.objects().keySet());
  }

  @Test
  void aSoundServerPassesWithOneWriteASecond() throws IOException {
    WriteLimit limit = new WriteLimit(nanos::get);
    var paced = new PacedBucket(server.hook(limit), nanos::get, nanos::addAndGet);
    assertFinds("YES YES", paced, new ScratchObjects(paced));
    assertTrue(limit.rejected().stream().allMatch(key -> key.contains("/raced/")));
  }

  @ParameterizedTest
  @CsvSource({"2200, 50, YES YES", "700, 700, YES YES", "1300, 1300, YES YES latency WARNING"})
  void aBucketThatIsTooSlowForTheLeaseGetsOnlyAWarning(long putMs, long otherMs, String expected)
      throws IOException {
    server.hook((operation, _) -> {
      nanos.addAndGet((operation == Operation.PUT ? putMs : otherMs) * 1_000_000);
      return Fault.NONE;
    });
    assertFinds(expected);
  }

  @Test
  void ignoredConditionsRuleOutOnlyACluster() throws IOException {
    server.ignoreConditions();
    assertFinds("YES NO create-race FAILED");
  }

  @ParameterizedTest
  @CsvSource({
    "GET, raced/4, YES NO replace-race FAILED",
    "PUT, missing, YES YES replace-missing WARNING"
  })
  void anIgnoredIfMatchIsNoticed(Operation from, String name, String expected) throws IOException {
    server.hook((operation, key) -> {
      if (operation == from && key.endsWith(name)) {
        server.ignoreConditions();
      }
      return Fault.NONE;
    });
    assertFinds(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "LIST, '', REFUSED, NO NO access FAILED",
    "LIST, '', UNAVAILABLE, UNKNOWN UNKNOWN access UNKNOWN",
    "PUT, object, REFUSED, NO NO write FAILED",
    "GET, object, REFUSED, NO NO read FAILED",
    "PUT, large, LOST_RESPONSE, UNKNOWN UNKNOWN ranges UNKNOWN",
    "PUT, raced/2, UNAVAILABLE, YES UNKNOWN create-race UNKNOWN",
    "PUT, raced/0, REFUSED, YES NO create-race FAILED"
  })
  void aFailedRequestIsReportedAndLeavesNothing(
      Operation failing, String name, Fault fault, String expected) throws IOException {
    server.hook(
        (operation, key) -> operation == failing && key.endsWith(name) ? fault : Fault.NONE);
    assertFinds(expected);
  }

  @ParameterizedTest
  @CsvSource({"GET, large, ranges", "LIST, listed/, listing"})
  void wrongDataIsNoticed(Operation before, String name, String check) throws IOException {
    server.hook((operation, key) -> {
      if (operation == before && key.endsWith(name)) {
        server.objects().computeIfPresent(key, (_, old) -> new byte[old.length]);
        server.objects().remove(key + "11002/object");
      }
      return Fault.NONE;
    });
    assertFinds("NO NO " + check + " FAILED");
  }

  @Test
  void aBucketThatRefusesDeletionsKeepsOneObject() {
    server.hook((operation, _) -> operation == Operation.DELETE ? Fault.REFUSED : Fault.NONE);
    assertEquals(
        "NO NO delete FAILED", summary(new BucketChecks(server, scratch, nanos::get).run()));
    assertThrows(BucketException.class, scratch::deleteAll);
    assertEquals(OTHERS.size() + 1, server.objects().size());
  }

  @Test
  void anInterruptedTestProvesNothingAndLeavesNothing() throws IOException {
    server.hook((_, key) -> {
      if (key.contains("listed/10500")) {
        scratch.stop();
      }
      return Fault.NONE;
    });
    assertFinds("UNKNOWN UNKNOWN listing UNKNOWN");
  }
}
