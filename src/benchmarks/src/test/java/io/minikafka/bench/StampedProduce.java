package io.minikafka.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * One connection that repeats the requests of {@link EncodedProduce}, each with a new number at the
 * end of its batches' last value. A later write then cannot pass for a lost one.
 */
final class StampedProduce implements AutoCloseable {
  private static final int IN_FLIGHT = 5;
  private static final int CRC_POSITION = 17;
  private static final AtomicLong STAMPS = new AtomicLong();

  private final KafkaSocket socket;
  private final AcknowledgedBatches acknowledged;
  private final List<ByteBuffer> frames;
  private final BlockingQueue<Long> inFlight = new ArrayBlockingQueue<>(IN_FLIGHT);
  private final CompletableFuture<Void> failure = new CompletableFuture<>();
  private List<Thread> threads = List.of();

  private interface Step {
    void run(int count) throws IOException, InterruptedException;
  }

  StampedProduce(String address, AcknowledgedBatches acknowledged) throws IOException {
    this.socket = new KafkaSocket(address, Optional.empty(), EncodedProduce.MAX_RESPONSE_BYTES);
    this.acknowledged = acknowledged;
    this.frames = EncodedProduce.requests(acknowledged.topic(), acknowledged.partitions()).frames();
  }

  /** Writes one batch to each partition, and waits for that. */
  void writeOnce() throws IOException, InterruptedException {
    for (ByteBuffer frame : frames) {
      send(frame);
    }
    while (!inFlight.isEmpty()) {
      receive();
    }
  }

  /** Responses have their own thread, so that they count while the broker reads no requests. */
  void start(int firstFrame) {
    threads =
        List.of(
            repeat(count -> send(frames.get((firstFrame + count) % frames.size()))),
            repeat(_ -> receive()));
  }

  /** Throws what has stopped the connection, if anything has. */
  void check() {
    failure.getNow(null);
  }

  /** Waits until the connection has ended, and every response that arrived is counted. */
  void awaitEnd() throws InterruptedException {
    threads.getLast().join();
  }

  private Thread repeat(Step step) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            for (int count = 0; ; count++) {
              step.run(count);
            }
          } catch (IOException | InterruptedException | RuntimeException e) {
            failure.completeExceptionally(e);
          }
        });
  }

  private void send(ByteBuffer frame) throws IOException, InterruptedException {
    long stamp = STAMPS.incrementAndGet();
    ByteBuffer body = frame.duplicate().position(Integer.BYTES);
    RequestHeader.parse(body);
    var request = new ProduceRequestData(new ByteBufferAccessor(body), KafkaSocket.VERSION);
    for (var partition : request.topicData().iterator().next().partitionData()) {
      // A view of the frame. The last byte is the last record's number of headers.
      ByteBuffer batch = ((MemoryRecords) partition.records()).buffer();
      batch.putLong(batch.limit() - 1 - Long.BYTES, stamp);
      var crc = new CRC32C();
      crc.update(batch.duplicate().position(CRC_POSITION + Integer.BYTES));
      batch.putInt(CRC_POSITION, (int) crc.getValue());
    }
    inFlight.put(stamp);
    socket.send(frame);
  }

  private void receive() throws IOException {
    var response = new ProduceResponseData(socket.receive(), KafkaSocket.VERSION);
    long stamp = inFlight.remove();
    for (var partition : response.responses().iterator().next().partitionResponses()) {
      Errors.forCode(partition.errorCode()).maybeThrow();
      acknowledged.add(partition.index(), partition.baseOffset(), stamp);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
    threads.forEach(Thread::interrupt);
  }
}
