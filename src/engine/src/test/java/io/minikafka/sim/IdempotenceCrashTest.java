package io.minikafka.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.partition.AppendResult;
import io.minikafka.partition.AppendResult.Appended;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Producers retry through lost responses, kills and power failures while retention or compaction
 * runs. Every record must take exactly one offset, in order.
 */
@Scaled
@Extended
class IdempotenceCrashTest {
  @Test
  void retriesAreWrittenExactlyOnceAndInOrder() {
    Seeds.each(Scale.of(15, 400), seed -> new Run(seed, false).verify());
  }

  @Test
  void negativeControlFindsDuplicatesWhenProducerStateIsNotRecovered() {
    var failure = assertThrows(AssertionError.class, () -> new Run(1, true).verify());
    assertTrue(failure.getMessage().contains("records in the log"), failure.getMessage());
  }

  private static final class Run {
    final Random random;
    final ProducerFixture log;
    final boolean losesState;
    final String context;
    final List<Client> clients = List.of(new Client(0), new Client(1), new Client(2));
    final List<AppendResult> results = new ArrayList<>();

    Run(long seed, boolean losesState) {
      this.random = new Random(seed);
      this.losesState = losesState;
      this.context = "seed " + seed;
      this.log =
          new ProducerFixture(
              seed,
              FlushPolicy.COMMIT,
              seed % 2 == 0 ? CleanupPolicy.COMPACT : CleanupPolicy.DELETE,
              600);
    }

    void verify() {
      for (int life = 0; life < 15; life++) {
        live();
      }
      log.start();
      clients.forEach(Client::reconnect);
      log.process.settle();

      results.forEach(result -> assertInstanceOf(Appended.class, result, context + ": " + result));
      int sent = clients.stream().mapToInt(client -> client.next).sum();
      assertEquals(sent, log.partition.snapshot().end(), context + ": records in the log");
      Set<Long> offsets = new HashSet<>();
      for (Client client : clients) {
        assertEquals(client.offsets.stream().sorted().toList(), client.offsets, context);
        offsets.addAll(client.offsets);
      }
      assertEquals(sent, offsets.size(), context + ": distinct acknowledged offsets");
      assertTrue(results.stream().anyMatch(result -> ((Appended) result).duplicate()), context);
    }

    void live() {
      log.disk.stopBefore(log.disk.operations() + random.nextInt(400));
      try {
        log.start();
        clients.forEach(Client::reconnect);
        for (int steps = random.nextInt(200); steps > 0 && !log.disk.isOff(); steps--) {
          step(clients.get(random.nextInt(clients.size())));
        }
        if (random.nextInt(4) == 0) {
          log.stop();
        }
      } catch (PowerOff expected) {
        // The crash under test.
      }
      log.crash(random.nextBoolean());
      if (losesState) {
        try {
          log.disk.delete(ProducerFixture.SNAPSHOT);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }

    void step(Client client) {
      switch (random.nextInt(12)) {
        case 0 -> client.connection++; // The responses in flight are lost.
        case 1 -> client.reconnect();
        case 2 -> log.clock.advance(random.nextInt(8_000));
        case 3, 4, 5, 6 -> {
          if (client.next - client.offsets.size() < 5) {
            client.send(client.next++);
          }
        }
        default -> log.process.step();
      }
    }

    private final class Client {
      final long id;
      final List<Long> offsets = new ArrayList<>();
      int next;
      int connection;

      Client(long id) {
        this.id = id;
      }

      void reconnect() {
        connection++;
        for (int sequence = offsets.size(); sequence < next; sequence++) {
          send(sequence);
        }
      }

      void send(int sequence) {
        int sentOn = connection;
        log.append(
            id,
            0,
            sequence,
            result -> {
              if (sentOn == connection && !log.disk.isOff()) {
                results.add(result);
                if (result instanceof Appended done && sequence == offsets.size()) {
                  offsets.add(done.baseOffset());
                }
              }
            });
      }
    }
  }
}
