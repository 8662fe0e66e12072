package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.console.Clicks;
import io.minikafka.console.Visitor;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The console of a broker with a bucket, and of a cluster through its standby. */
@Timeout(300)
class ConsoleOnBucketIT extends BrokersOnMinio {
  @Test
  void aDeletedTopicIsRestoredFromTheBucket() throws Exception {
    Broker broker = new Broker("a", "--bucket").serves().produce(5);
    try (Visitor visitor = visit(broker)) {
      assertReaches(visitor, "/ui/bucket", "/ui/topics/~points", "/ui/topics/orders/delete");

      var clicks = new Clicks(visitor);
      String deletion = clicks.open("/ui/topics/orders/delete");
      assertContains("You can restore it", deletion);
      clicks.submit(deletion);
      await(() -> clicks.link("/ui/topics/~points", "Restore").isPresent());
      String restore = clicks.link("/ui/topics/~points", "Restore").orElseThrow();
      String review = clicks.submit(clicks.open(restore));
      assertContains("Would restore orders", review);
      assertContains("Restored orders", clicks.submit(clicks.submit(review)));
      assertEquals(5, clicks.open("/ui/topics/orders/records/download").lines().count());
    }
  }

  @Test
  void aStandbyServesPagesStreamsAndChanges() throws Exception {
    Broker leader = new Broker("a", "--cluster").serves().produce(5);
    Broker standby = new Broker("b", "--cluster").prints(" stands by: ");
    await(() -> standby.get("/ui/").statusCode() == 200);
    try (Visitor visitor = visit(standby)) {
      assertReaches(visitor, "/ui/broker", "/ui/topics/orders/records/download");

      visitor.change("/ui/topics/orders/records/produce", "value", "through the standby");
      assertContains("through the standby", visitor.post("/ui/topics/orders/records").body());
      assertContains("found no problems", visitor.post("/ui/verify").body());
    }
    assertContains("through the standby", leader.get("/ui/topics/orders/records/download").body());
  }

  private static Visitor visit(Broker broker) {
    String origin = "http://127.0.0.1:" + broker.httpPort;
    return new Visitor(HttpClient.newBuilder(), origin).sending("Origin", origin);
  }

  private static void assertReaches(Visitor visitor, String... paths) {
    Set<String> reached = new Clicks(visitor).followAllLinks();
    assertTrue(reached.containsAll(List.of(paths)), reached::toString);
  }
}
