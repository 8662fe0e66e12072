package io.minikafka.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.minikafka.TopicPartition;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.broker.groups.GroupLag;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SuppressWarnings("deprecation") // Quarkus uses this registry.
class LagSummariesTest {
  private static final long WEEK_MS = 604_800_000;
  private static final long NOW_MS = 100 * WEEK_MS;
  private static final String SECONDS = "minikafka_group_summary_lag_seconds";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  /** The heaps are what Java reports for the containers in docs/operate/sizing.md. */
  @ParameterizedTest
  @CsvSource({"61, 390", "123, 910", "247, 1900", "494, 4000"})
  void everyGroupThatSizingPromisesKeepsItsSummaryWhenItStops(long heapMiB, int count) {
    LagMeters meters = meters(1, new MemoryBudget(heapMiB << 20).lagSummaryBytes());
    GroupLag[] groups = new GroupLag[count];
    Arrays.setAll(groups, n -> SomeLag.of("g" + n, "t", 3));
    sample(meters, groups);
    groups[0] = SomeLag.withoutMembers(groups[0], NOW_MS);
    sample(meters, groups);
    assertEquals(count, scrape(SECONDS).size());
    assertEquals(3.0, scrape(SECONDS).get("g0"));
    assertEquals(0, unmeasured());
  }

  @Test
  void aSummaryCoversTheKnownPartitionsUntilItsGroupIsGone() {
    LagMeters meters = meters(1, 1 << 20);
    var one = OptionalLong.of(1);
    var unknown = OptionalLong.empty();
    GroupLag group =
        SomeLag.group(
            "g",
            0,
            List.of(
                SomeLag.partition(new TopicPartition("a", 0), one, unknown, 2),
                SomeLag.partition(new TopicPartition("b", 0), one, OptionalLong.of(250), 3),
                SomeLag.partition(new TopicPartition("offline", 0), unknown, unknown, 9)));
    sample(meters, group, SomeLag.of("no-offsets", "t", 0));
    assertEquals(Map.of("g", 0.25), scrape(SECONDS));
    assertEquals(Map.of("g", 5.0), scrape("minikafka_group_summary_deleted_unread_records"));
    assertEquals(0, unmeasured());
    sample(meters);
    assertEquals(Map.of(), scrape(SECONDS));
    sample(meters, group);
    meters.forget();
    assertEquals(Map.of(), scrape(SECONDS));
  }

  @Test
  void aPartitionWithoutACommitRaisesNoAlert() {
    var read =
        SomeLag.partition(new TopicPartition("t", 0), OptionalLong.of(1), OptionalLong.of(250));
    var other = SomeLag.uncommitted(new TopicPartition("t", 1), WEEK_MS);
    sample(
        meters(10, 1 << 20),
        SomeLag.group("assigned", 1, List.of(read, other)),
        SomeLag.group("latest", 1, List.of(other)));
    assertEquals(Map.of("assigned", 0.25), scrape(SECONDS));
    assertEquals(1, registry.find("minikafka.group.lag").gauges().size());
  }

  @Test
  void beyondTheLimitOnlyGroupsInRecentUseAreCounted() {
    sample(
        meters(1, LagSummaries.GROUP_BYTES),
        SomeLag.withoutMembers(SomeLag.of("old", "t", 1), 0),
        SomeLag.of("running", "t", 1),
        SomeLag.withoutMembers(SomeLag.of("also-old", "t", 1), 0),
        SomeLag.withoutMembers(SomeLag.of("stopped", "t", 1), NOW_MS));
    assertEquals(Map.of("running", 0.0), scrape(SECONDS));
    assertEquals(1, unmeasured());
  }

  @Test
  void aQueueHasItsCountsAndTimesUntilItIsGone() {
    LagMeters meters = meters(1, QueueSummaries.QUEUE_BYTES);
    sample(meters, SomeLag.shareGroup("q", 2), SomeLag.shareGroup("beyond-the-limit", 0));
    assertEquals(
        Map.of("waiting", 7.0, "running", 2.0, "retrying", 3.0, "failed", 4.0),
        scrape("minikafka_queue_jobs", "state"));
    assertEquals(Map.of("q", NOW_MS / 1e3 - 1), scrape("minikafka_queue_paused_seconds"));
    assertEquals(Map.of("q", NOW_MS / 1e3 - 4), scrape("minikafka_queue_failure_age_seconds"));
    assertEquals(Map.of("q", 0.0), scrape("minikafka_queue_unattended_seconds"));
    assertEquals(1, unmeasured());
    sample(meters);
    assertFalse(registry.scrape().contains("minikafka_queue_"));
  }

  @Test
  void aLimitOfZeroKeepsGroupNamesOutOfTheMetrics() {
    sample(meters(0, 1 << 20), SomeLag.of("secret", "t", 1), SomeLag.shareGroup("secret-queue", 1));
    assertFalse(registry.scrape().contains("secret"));
  }

  private LagMeters meters(int maxPartitions, long summaryBytes) {
    return new LagMeters(
        registry, maxPartitions, summaryBytes, () -> Instant.ofEpochMilli(NOW_MS), WEEK_MS);
  }

  private static void sample(LagMeters meters, GroupLag... groups) {
    meters.begin();
    List.of(groups).forEach(meters::add);
    meters.end();
  }

  private double unmeasured() {
    return registry.get("minikafka.groups.unmeasured").gauge().value();
  }

  private Map<String, Double> scrape(String name) {
    return scrape(name, "group");
  }

  private Map<String, Double> scrape(String name, String label) {
    return Stream.ofNullable(PrometheusText.parse(registry.scrape()).get(name))
        .flatMap(family -> family.samples().stream())
        .collect(Collectors.toMap(one -> one.labels().get(label), PrometheusText.Sample::value));
  }
}
