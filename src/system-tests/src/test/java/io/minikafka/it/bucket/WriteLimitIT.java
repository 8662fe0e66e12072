package io.minikafka.it.bucket;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.bucket.WriteLimit;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Chaos;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster on a bucket that allows one write a second to a name, as R2 and Google do. */
@Chaos
@Timeout(900)
class WriteLimitIT extends BrokersOnMinio {
  private static final int HANDOVERS = Integer.getInteger("handovers", 2);

  private int started;

  @Test
  void aClusterStartsHandsOverFailsOverAndRestores() throws Exception {
    WriteLimit limit = proxy.limitWrites();
    proxy.delay(Duration.ofMillis(Integer.getInteger("bucket.delay-ms", 20)));
    Broker leader = start().serves().produce(20);
    for (int i = 0; i < HANDOVERS; i++) {
      Broker standby = startStandby(leader);
      long began = System.nanoTime();
      leader.signal("TERM");
      standby.serves().produce(1);
      System.out.printf(
          "From SIGTERM to the successor's first acknowledgement: %d ms%n",
          (System.nanoTime() - began) / 1_000_000);
      leader.stop();
      assertKeptItsLease(leader);
      leader = standby.produce(5);
    }

    Broker standby = startStandby(leader);
    leader.kill();
    standby.serves().produce(5).hasAllRecords().stop();
    assertKeptItsLease(standby);

    run(0, "backup", "restore", "--bucket", URL, "--cluster", URL);
    start().serves().produce(5).hasAllRecords().stop();

    Map<String, Long> rejected =
        limit.rejected().stream()
            .collect(
                groupingBy(
                    name -> name.replaceAll(".*/events/(cluster/(\\d+/)?)?(\\w+).*", "$3"),
                    counting()));
    System.out.printf("Rejected writes: %s of %s%n", rejected, proxy.requestsByKind());
    assertFalse(rejected.containsKey("lease"), rejected::toString);
  }

  private Broker start() throws Exception {
    return new Broker("broker" + started++, "--cluster");
  }

  private Broker startStandby(Broker leader) throws Exception {
    Broker standby = start().prints(" stands by: ");
    await(() ->
        Launcher.runCommand(Map.of(), command("cluster", "status", "--check", leader.admin()))
                .exitCode()
            == 0);
    return standby;
  }

  private static void assertKeptItsLease(Broker broker) throws Exception {
    assertFalse(broker.output().contains("Not serving"), broker.output());
  }
}
