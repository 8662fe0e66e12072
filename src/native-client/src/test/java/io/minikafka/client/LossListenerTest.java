package io.minikafka.client;

import static io.minikafka.client.Clients.consumer;
import static io.minikafka.client.Reading.T0;
import static io.minikafka.client.Reading.T1;
import static io.minikafka.client.Reading.fill;
import static io.minikafka.client.Reading.named;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.Fetch;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LossListenerTest {
  /** What a repair leaves of lost records. */
  private static byte[] lost(long offset, int span) {
    ByteBuffer gap = ByteBuffer.allocate(32).order(ByteOrder.LITTLE_ENDIAN);
    gap.putLong(Entry.OFFSET, offset).putInt(Entry.LENGTH, 16);
    gap.putInt(Entry.KWORD, Entry.kwordOf(Entry.KIND_GAP, Entry.FLAG_LOST));
    gap.putInt(Entry.BODY, span);
    CRC32C crc = new CRC32C();
    crc.update(gap.array(), 16, 16);
    return gap.putInt(Entry.CRC, (int) crc.getValue()).array();
  }

  /** All records of partition 1, and those of partition 0 with two lost ones behind them. */
  private static void answerWithLoss(FakeServer.Request request) throws IOException {
    List<Fetch.Answer> answers = new ArrayList<>();
    for (Fetch.Partition part : request.fetched()) {
      FakeLog log = request.server().log("t", part.partition());
      byte[] entries = log.read(part.offset(), part.maxBytes());
      if (part.partition() == 0) {
        byte[] gap = lost(log.end(), 2);
        ByteBuffer both = ByteBuffer.allocate(entries.length + gap.length);
        entries = both.put(entries).put(gap).array();
      }
      answers.add(
          new Fetch.Answer(
              part.topic(), part.partition(), 0, 9, 0, FakeLog.EPOCH, 0, 0, Bytes.of(entries)));
    }
    request.reply(new Fetch.ResponseV2(true, answers));
  }

  @Test
  void aListenerThatThrowsLosesNoRecordAndIsCalledAgain() throws Exception {
    List<String> heard = new ArrayList<>();
    LossListener listener =
        (partition, from, to) -> {
          heard.add(partition + " " + from + " to " + to);
          if (heard.size() == 1) {
            throw new IllegalStateException("from the listener");
          }
        };
    try (FakeServer server = new FakeServer().topic("t", 2);
        Consumer consumer = consumer(server, s -> s.losses(listener))) {
      fill(server, T0, 0, 7);
      fill(server, T1, 0, 7);
      for (int i = 0; i < 4; i++) {
        server.next(Api.FETCH, LossListenerTest::answerWithLoss);
      }
      consumer.assign(List.of(T1, T0));

      assertThrows(IllegalStateException.class, () -> consumer.poll(Duration.ofSeconds(10)));
      assertEquals(List.of(0L, 0L), List.of(consumer.position(T0), consumer.position(T1)));

      List<ConsumerRecord> records = consumer.poll(Duration.ofSeconds(10));

      List<String> all = new ArrayList<>(named(0, 7));
      all.addAll(named(0, 7));
      assertEquals(all, records.stream().map(Reading::value).toList());
      assertEquals(List.of("t-0 7 to 9", "t-0 7 to 9"), heard);
      assertEquals(List.of(9L, 7L), List.of(consumer.position(T0), consumer.position(T1)));
    }
  }
}
