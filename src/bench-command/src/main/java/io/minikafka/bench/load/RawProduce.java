package io.minikafka.bench.load;

import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.model.Work;
import io.minikafka.client.ClientSettings;
import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Frames;
import io.minikafka.protocol.Produce;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Sends one pre-encoded produce request repeatedly over a plain socket. This shows what the broker
 * and the connection achieve when the client costs almost nothing.
 *
 * <p>When several responses arrive together, the load sends as many new requests together.
 */
public final class RawProduce implements Load {
  /** Small frames are copied into a block of up to this size, so that one write sends several. */
  private static final int BLOCK_BYTES = 256 << 10;

  private final RawLink link;
  private final ByteBuffer frames;
  private final int frameBytes;
  private final int copies;
  private final ProduceShape shape;
  private int reached;

  public RawProduce(ClientSettings client, Lane lane, ProduceShape shape) throws IOException {
    this.shape = shape;
    ByteBuffer frame = frame(lane, shape);
    this.frameBytes = frame.remaining();
    this.copies = Math.clamp(BLOCK_BYTES / frameBytes, 1, shape.inFlight());
    this.frames = RawLink.direct(frameBytes * copies);
    for (int i = 0; i < copies; i++) {
      frames.put(frame.duplicate());
    }
    this.link = RawLink.connect(client);
  }

  /** Encodes a produce request with one batch. */
  static ByteBuffer frame(Lane lane, ProduceShape shape) {
    Bytes batch =
        Bytes.of(
            RecordValues.batch(
                    shape.batchRecords(), shape.recordBytes(), System.currentTimeMillis())
                .version1());
    return Frames.request(
        Produce.V1, 0, new Produce.Request(lane.topicId(), lane.partition(), 0, 0, batch));
  }

  @Override
  public Work run(Limit limit) throws IOException {
    long began = System.nanoTime();
    long sent = 0;
    long acknowledged = 0;
    while (true) {
      boolean over = sent > 0 && limit.isReached(began, System.nanoTime(), sent * frameBytes);
      if (!over) {
        long freeSlots = shape.inFlight() - (sent - acknowledged);
        send((int) freeSlots);
        sent += freeSlots;
      } else if (sent == acknowledged) {
        break;
      }
      do {
        take(link.readResponse());
        acknowledged++;
      } while (acknowledged < sent && link.hasResponse());
    }
    return shape.work(sent, System.nanoTime() - began);
  }

  private void send(int count) throws IOException {
    for (int left = count; left > 0; left -= copies) {
      frames.position(0).limit(Math.min(left, copies) * frameBytes);
      link.write(frames);
    }
  }

  private void take(ByteBuffer response) {
    reached = Produce.V1.response().read(response).reached();
  }

  @Override
  public String durability() {
    return Durabilities.text(reached);
  }

  @Override
  public void close() throws IOException {
    link.close();
  }
}
