package io.minikafka.frontend.kafka;

import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.net.FrameFilter;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Splits a Produce request that exceeds the frame limit into valid requests that fit, between its
 * batches. Refusing only some batches is not an option: KafkaJS would repeat those that were
 * stored. A batch that fits in no part is truncated to its header; {@link BoundedReader} finds
 * those by the same rule, {@link #keptBytes}.
 *
 * <p>kafka-clients can parse only a complete request. Here each method reads one element as its
 * bytes arrive, and is given what follows that element.
 */
final class OversizedProduce implements FrameFilter {
  private static final int MIN_VERSION = 3;
  private static final int FLEXIBLE_SINCE = 9;
  private static final int TOPIC_IDS_SINCE = 13;
  private static final int MAX_VERSION = 13;
  private static final int TOPIC_ID_BYTES = 16;

  final MergedProduceResponse response = new MergedProduceResponse();

  private final int maxFrameBytes;
  private final Array topics = new Array();
  private final Array partitions = new Array();
  private ByteBuffer kept = ByteBuffer.allocate(0);
  private Supplier<Step> following = this::header;
  private int version;

  OversizedProduce(int maxFrameBytes) {
    this.maxFrameBytes = maxFrameBytes;
  }

  /** How much is kept of a batch that starts at this position of the reduced frame. */
  static int keptBytes(int position, int batchBytes, int maxFrameBytes) {
    return batchBytes <= maxFrameBytes - position
        ? batchBytes
        : Math.min(batchBytes, KafkaBatch.RECORDS);
  }

  @Override
  public Step next(ByteBuffer keptSoFar) {
    kept = keptSoFar;
    return following.get();
  }

  /** API key, version, correlation id and client id. */
  private Step header() {
    return keep(
        2 + 2 + 4 + 2,
        () -> {
          version = kept.getShort(2);
          if (kept.getShort(0) != KafkaApi.PRODUCE
              || version < MIN_VERSION
              || version > MAX_VERSION) {
            return new Reject();
          }
          return keep(Math.max(0, kept.getShort(8)), () -> taggedFields(this::body));
        });
  }

  /** Transactional id, acks, timeout and topics. */
  private Step body() {
    return string(
        () -> keep(2 + 4, () -> topics.read(this::topic, () -> taggedFields(Finish::new))));
  }

  private Step topic(Supplier<Step> then) {
    Supplier<Step> rest = () -> partitions.read(this::partition, () -> taggedFields(then));
    return version >= TOPIC_IDS_SINCE ? keep(TOPIC_ID_BYTES, rest) : string(rest);
  }

  private Step partition(Supplier<Step> then) {
    return keep(4, () -> length(Integer.BYTES, bytes -> batch(bytes, () -> taggedFields(then))));
  }

  private Step batch(int bytes, Supplier<Step> then) {
    int keptBytes = keptBytes(kept.limit(), bytes, maxFrameBytes);
    int prefixBytes =
        topics.countEnd
            + (partitions.countEnd - topics.elementAt)
            + (kept.limit() - partitions.elementAt);
    if (keptBytes < bytes
        && prefixBytes <= Math.min(BrokerLimits.FRAME_ROOM_BYTES, maxFrameBytes - bytes)) {
      return step(split(prefixBytes), () -> batch(bytes, then));
    }
    return keep(keptBytes, () -> step(new Discard(bytes - keptBytes), then));
  }

  /** Ends the part before the current partition. The next one repeats the header and the topic. */
  private Step split(int prefixBytes) {
    int end = partitions.elementAt;
    ByteBuffer prefix =
        ByteBuffer.allocate(prefixBytes)
            .put(kept.slice(0, topics.countEnd))
            .put(kept.slice(topics.elementAt, partitions.countEnd - topics.elementAt))
            .put(kept.slice(end, kept.limit() - end));
    topics.writeCount(kept, topics.done + 1);
    partitions.writeCount(kept, partitions.done);
    if (version >= FLEXIBLE_SINCE) {
      kept.putShort(end, (short) 0); // Neither the topic nor the request has tagged fields.
      end += 2;
    }
    partitions.continueIn(prefix, topics.elementAt - topics.countEnd);
    topics.continueIn(prefix, 0);
    return new Split(end, prefix.flip());
  }

  private Step string(Supplier<Step> then) {
    return length(Short.BYTES, bytes -> keep(bytes, then));
  }

  private Step taggedFields(Supplier<Step> then) {
    return version < FLEXIBLE_SINCE
        ? then.get()
        : varint(count -> repeat(count, this::taggedField, then));
  }

  private Step taggedField(Supplier<Step> then) {
    return varint(_ -> varint(bytes -> keep(bytes, then)));
  }

  private interface Element {
    Step read(Supplier<Step> then);
  }

  private static Step repeat(int count, Element element, Supplier<Step> then) {
    return count <= 0 ? then.get() : element.read(() -> repeat(count - 1, element, then));
  }

  /** Null counts as empty. */
  private Step length(int fixedBytes, IntFunction<Step> then) {
    if (version >= FLEXIBLE_SINCE) {
      return varint(plusOne -> then.apply(Math.max(0, plusOne - 1)));
    }
    return keep(
        fixedBytes,
        () -> {
          int at = kept.limit() - fixedBytes;
          int length = fixedBytes == Short.BYTES ? kept.getShort(at) : kept.getInt(at);
          return then.apply(Math.max(0, length));
        });
  }

  private Step varint(IntFunction<Step> then) {
    return varint(0, 0, then);
  }

  private Step varint(int lowBits, int shift, IntFunction<Step> then) {
    if (shift >= Integer.SIZE) {
      return new Reject();
    }
    return keep(
        1,
        () -> {
          byte last = kept.get(kept.limit() - 1);
          int value = lowBits | (last & 0x7f) << shift;
          return last < 0 ? varint(value, shift + 7, then) : then.apply(value);
        });
  }

  private Step keep(int bytes, Supplier<Step> then) {
    return step(new Keep(bytes), then);
  }

  private Step step(Step step, Supplier<Step> then) {
    following = then;
    return step;
  }

  /** An array that is being read. Positions and counts refer to the current part. */
  private final class Array {
    int countAt;
    int countEnd;
    int elementAt;
    int count;
    int done;

    Step read(Element element, Supplier<Step> then) {
      countAt = kept.limit();
      return length(
          Integer.BYTES,
          declared -> {
            countEnd = kept.limit();
            count = declared;
            done = 0;
            return readNext(element, then);
          });
    }

    private Step readNext(Element element, Supplier<Step> then) {
      if (done == count) {
        return then.get();
      }
      elementAt = kept.limit();
      return element.read(() -> {
        done++;
        return readNext(element, then);
      });
    }

    /** Makes the current element the first of the next part. */
    void continueIn(ByteBuffer prefix, int omittedBytes) {
      countAt -= omittedBytes;
      countEnd -= omittedBytes;
      elementAt = countEnd;
      count -= done;
      done = 0;
      writeCount(prefix, count);
    }

    /** A varint is padded to its earlier length, so that nothing moves. */
    void writeCount(ByteBuffer into, int value) {
      if (version < FLEXIBLE_SINCE) {
        into.putInt(countAt, value);
        return;
      }
      int rest = value + 1;
      for (int at = countAt; at < countEnd; at++) {
        into.put(at, (byte) (at + 1 < countEnd ? rest | 0x80 : rest));
        rest >>>= 7;
      }
    }
  }
}
