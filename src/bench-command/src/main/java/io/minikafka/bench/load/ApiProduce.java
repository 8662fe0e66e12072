package io.minikafka.bench.load;

import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.model.Work;
import io.minikafka.client.Ack;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Durability;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.SendCallback;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Produces through the Java client, as an application does. It sends one record at a time, as fast
 * as the client accepts them, and the client encodes and batches them.
 */
public final class ApiProduce implements Load {
  /**
   * Long enough that a batch is sent only when it is full. Only the last batch of a repetition is
   * sent by {@code flush}.
   */
  private static final int LINGER_MS = 1000;

  private static final int MIN_BUFFERED_BYTES = 16 << 10;

  private final Producer producer;
  private final ProducerRecord record;
  private final ProduceShape shape;
  private final Outcome outcome = new Outcome();

  public ApiProduce(ClientSettings client, Lane lane, ProduceShape shape) {
    this.shape = shape;
    this.producer = Producer.open(settings(client, shape));
    this.record =
        ProducerRecord.of(lane.topic(), RecordValues.value(shape.recordBytes()))
            .inPartition(lane.partition());
  }

  /** Returns settings that give batches of exactly the shape's size. */
  public static ProducerSettings settings(ClientSettings client, ProduceShape shape) {
    long batchBytes = RecordValues.entryBytes(shape.recordBytes()) * shape.batchRecords();
    return ProducerSettings.builder(client)
        .batchRecords(shape.batchRecords())
        .batchBytes(Math.toIntExact(batchBytes))
        .lingerMs(shape.batchRecords() == 1 ? 0 : LINGER_MS)
        .maxInFlight(shape.inFlight())
        .maxBufferedBytes(Math.toIntExact(bufferedBytes(shape)))
        .build();
  }

  /**
   * Sizes the producer's buffer for the batches in flight, as many again, and those being filled.
   * The connection then never waits for a batch, and little remains to be sent at the end of a
   * repetition.
   */
  public static long bufferedBytes(ProduceShape shape) {
    long batchBytes = RecordValues.entryBytes(shape.recordBytes()) * shape.batchRecords();
    return Math.max(MIN_BUFFERED_BYTES, batchBytes * (2L * shape.inFlight() + 2));
  }

  @Override
  public Work run(Limit limit) throws IOException, InterruptedException {
    long began = System.nanoTime();
    long batches = 0;
    while (batches == 0
        || !limit.isReached(began, System.nanoTime(), batches * shape.frameBytes())) {
      for (int i = 0; i < shape.batchRecords(); i++) {
        producer.send(record, outcome);
      }
      batches++;
    }
    producer.flush();
    outcome.check();
    return shape.work(batches, System.nanoTime() - began);
  }

  @Override
  public String durability() {
    return outcome.durability();
  }

  @Override
  public void close() {
    producer.close();
  }

  /** Receives the result of every record, on the client's thread. */
  private static final class Outcome implements SendCallback {
    private final AtomicReference<MinikafkaException> failure = new AtomicReference<>();
    private volatile Durability reached = Durability.TOPIC_POLICY;

    @Override
    public void acknowledged(Ack ack) {
      if (reached != ack.durability()) {
        reached = ack.durability();
      }
    }

    @Override
    public void failed(MinikafkaException why) {
      failure.compareAndSet(null, why);
    }

    void check() throws IOException {
      MinikafkaException why = failure.get();
      if (why != null) {
        throw new IOException("a record was not acknowledged: " + why.getMessage(), why);
      }
    }

    String durability() {
      return Durabilities.text(reached);
    }
  }
}
