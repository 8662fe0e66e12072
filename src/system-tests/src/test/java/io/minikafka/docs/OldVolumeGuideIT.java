package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.log.recoverypoint.store.CrashedOwner;
import io.minikafka.suite.Interop;
import io.minikafka.text.LossAdvice;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Saves the records of a volume that has returned, as docs/recover/bucket.md describes. */
@Interop
@Timeout(600)
class OldVolumeGuideIT {
  private static final String URL = S3Server.url("prod");
  private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\S+Z");

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOwnerGetsEachLostRecordOnce(boolean transactionIsOpen) throws Exception {
    try (Garage garage = Garage.start(dir.resolve("garage"))) {
      String restored;
      try (var old = start(garage, "old");
          var shell = new PageShell(dir, old.port(), old.httpPort(), garage.environment())) {
        run(shell, "minikafka topic create orders && seq 999 | minikafka produce orders");
        try (var producer = transactionalProducer(old)) {
          producer.initTransactions();
          producer.beginTransaction();
          if (transactionIsOpen) {
            producer.send(new ProducerRecord<>("orders", "1001")).get();
          }
          run(shell, "echo 1000 | minikafka produce orders");
          // A lower retention stores a recovery point.
          run(shell, "minikafka topic alter orders --config retention.ms=1d");
          run(shell, "seq 1002 1050 | minikafka produce orders");
          if (!transactionIsOpen) {
            producer.send(new ProducerRecord<>("orders", "1001")).get();
          }
          producer.commitTransaction();
        }
        old.kill();
        try (Bucket bucket = Buckets.open(URL, garage.environment())) {
          CrashedOwner.skipWait(bucket);
        }
        restored = run(shell, "minikafka backup restore --data-dir new --bucket " + URL);
      }
      assertTrue(LossAdvice.LINES.stream().allMatch(restored::contains), restored);
      String time = TIME.matcher(restored).results().findFirst().orElseThrow().group();
      try (var owner = start(garage, "new");
          var shell = new PageShell(dir, owner.port(), owner.httpPort(), garage.environment())) {
        run(shell, "seq 1051 1080 | minikafka produce orders");
        for (String line : procedure(time, transactionIsOpen).lines().toList()) {
          if (line.startsWith("minikafka serve ")) {
            shell.run(line);
          } else if (line.matches("(minikafka|curl) .*")) {
            String output = run(shell, line);
            if (line.startsWith("minikafka topic restore")) {
              assertEquals(
                  transactionIsOpen, output.contains("aborted the open transaction"), output);
            } else if (line.startsWith("minikafka offsets") && !transactionIsOpen) {
              assertTrue(output.contains(" 1000 "), output);
            }
          }
        }
        shell.run("kill $temporary; wait $temporary");
        assertEquals(run(shell, "seq 1080"), run(shell, "minikafka consume orders | sort -n"));
        run(shell, "minikafka bucket status --check");

        owner.terminate();
        String lossless = run(shell, "minikafka backup restore --data-dir third --bucket " + URL);
        assertTrue(lossless.contains("had stopped cleanly"), lossless);
        assertTrue(LossAdvice.LINES.stream().noneMatch(lossless::contains), lossless);
      }
    }
  }

  private static KafkaProducer<String, String> transactionalProducer(BrokerProcess broker) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", "127.0.0.1:" + broker.port(), "transactional.id", "t"),
        new StringSerializer(),
        new StringSerializer());
  }

  private static String procedure(String time, boolean transactionIsOpen) throws Exception {
    String page = Files.readString(Path.of("docs/recover/bucket.md"));
    int variant = page.indexOf("#### If a transaction was open");
    String steps = page.substring(page.indexOf("### Save the records"), variant);
    if (transactionIsOpen) {
      String third = steps.substring(steps.indexOf("**3.**"), steps.indexOf("**4.**"));
      steps = steps.replace(third, page.substring(variant, page.indexOf("## Missing objects")));
    }
    return steps
        .replace("s3://my-bucket/prod", URL)
        .replace("9192", String.valueOf(FreePorts.next()))
        .replaceAll("\\b8180\\b", String.valueOf(FreePorts.next()))
        .replaceAll(TIME.pattern(), time);
  }

  private BrokerProcess start(Garage garage, String name) throws Exception {
    return BrokerProcess.startBy(
        S3Server.env(garage.environment()),
        dir.resolve(name),
        "--bucket",
        URL,
        "-Dminikafka.bucket.recovery-point-interval-ms=10m");
  }

  private static String run(PageShell shell, String line) throws Exception {
    String output = shell.run("set -o pipefail; " + line + " && echo ok");
    assertTrue(output.endsWith("ok"), line + "\n" + output);
    return output;
  }
}
