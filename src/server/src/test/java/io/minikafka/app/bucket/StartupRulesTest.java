package io.minikafka.app.bucket;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.bucket.StartupRules.Decision;
import io.minikafka.app.bucket.StartupRules.Fact;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The rules, numbered in their order. Where a later one can match as well, a case includes its
 * facts, to test that order.
 */
class StartupRulesTest {
  @ParameterizedTest(name = "rule {0}: {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1  | HAS_DATA UNCLAIMED_RESTORE HAS_HEADS OTHER_DEPLOYMENT CLUSTER_ON_BUCKET | SERVE_AS_DRILL
          2  | HAS_DATA UNCLAIMED_RESTORE OTHER_DEPLOYMENT                | REFUSE_OTHER_DEPLOYMENT
          2  | HAS_DATA OTHER_DEPLOYMENT CLUSTER_ON_BUCKET ACCEPT_LOSS    | REFUSE_OTHER_DEPLOYMENT
          2  | HAS_HEADS OTHER_DEPLOYMENT RESTORE DOWN                    | REFUSE_OTHER_DEPLOYMENT
          3  | HAS_DATA CLUSTER_ON_BUCKET NEWER_HEAD ACCEPT_LOSS          | REFUSE_CLUSTER
          4  | HAS_DATA NEWER_HEAD                                        | REFUSE_OUTDATED
          4  | HAS_DATA NEWER_HEAD OWN_DEPLOYMENT LACKS_SEGMENTS RESTORE  | REFUSE_OUTDATED
          4  | HAS_DATA NEWER_HEAD TAKE_OVER                              | REFUSE_OUTDATED
          4  | HAS_DATA NEWER_HEAD DENIED                                 | REFUSE_OUTDATED
          4  | HAS_DATA NEWER_HEAD ACCEPT_LOSS                            | SERVE
          4  | HAS_DATA NEWER_HEAD REQUIRE_OWNERSHIP LACKS_SEGMENTS       | SERVE
          4  | HAS_DATA NEWER_HEAD ADMITTED                               | SERVE
          4  | HAS_DATA NEWER_HEAD ADMITTED REPLACED                      | REFUSE_OUTDATED
          4  | HAS_DATA NEWER_HEAD ON_STORAGE_NODES                       | SERVE
          4  | HAS_DATA NEWER_HEAD ON_STORAGE_NODES REPLACED              | REFUSE_OUTDATED
          5  | HAS_DATA LACKS_SEGMENTS                                    | REFUSE_MISSING_SEGMENTS
          5  | HAS_DATA LACKS_SEGMENTS ACCEPT_LOSS                        | SERVE
          6  | HAS_DATA DOWN                                              | SERVE_UNCHECKED
          6  | HAS_DATA DENIED                                            | SERVE_UNCHECKED
          6  | HAS_DATA DENIED ON_STORAGE_NODES                           | SERVE_UNCHECKED
          6  | HAS_DATA DOWN LAST_REFUSED                                 | REFUSE_AGAIN
          6  | HAS_DATA DENIED LAST_REFUSED                               | REFUSE_AGAIN
          6  | HAS_DATA DENIED LAST_REFUSED ACCEPT_LOSS                   | SERVE_UNCHECKED
          7  | HAS_DATA                                                   | SERVE
          7  | HAS_DATA HAS_HEADS                                         | SERVE
          7  | HAS_DATA HAS_HEADS OWNS_HEAD LACKS_SEGMENTS LAST_REFUSED   | SERVE
          8  | DOWN                                                       | WAIT
          8  | DOWN RESTORE                                               | REFUSE_UNREADABLE
          8  | DENIED ACCEPT_LOSS                                         | REFUSE_UNREADABLE
          9  | RESTORE                                                    | RESTORE
          9  | RESTORE HAS_HEADS CLUSTER_ON_BUCKET                        | RESTORE
          9  | RESTORE HAS_HEADS ADDS_NAME                                | RESTORE
          10 | CLUSTER_ON_BUCKET                                          | REFUSE_CLUSTER
          10 | HAS_HEADS OTHER_CLUSTER TAKE_OVER                          | REFUSE_CLUSTER
          11 | ADDS_NAME                                                  | NEW_LOG
          11 | TAKE_OVER                                                  | NEW_LOG
          11 | HAS_SEGMENTS                                               | REFUSE_UNKNOWN_SEGMENTS
          12 | HAS_HEADS TAKE_OVER                                        | RESTORE
          13 | HAS_HEADS OWN_DEPLOYMENT                                   | RESTORE
          13 | HAS_HEADS ADDS_NAME REQUIRE_OWNERSHIP RECENT_HEAD          | RESTORE
          14 | HAS_HEADS ADDS_NAME REQUIRE_OWNERSHIP                      | REFUSE_IN_USE
          14 | HAS_HEADS ADDS_NAME RECENT_HEAD                            | REFUSE_IN_USE
          14 | HAS_HEADS REQUIRE_OWNERSHIP RECENT_HEAD ACCEPT_LOSS        | REFUSE_IN_USE
          """)
  void theFirstMatchingRuleDecides(int rule, String facts, Decision expected) {
    assertEquals(
        expected,
        StartupRules.decide(Stream.of(facts.split(" ", -1)).map(Fact::valueOf).collect(toSet())),
        "rule " + rule);
  }
}
