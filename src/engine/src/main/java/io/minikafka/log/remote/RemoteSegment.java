package io.minikafka.log.remote;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.UUID;

/**
 * A segment in the bucket: the concatenation of its parts. It keeps its ID when it grows. The times
 * are {@code Long.MIN_VALUE} if it has no batch.
 *
 * @param footer the newest footer, which lists all parts
 */
public record RemoteSegment(
    UUID id,
    long baseOffset,
    long nextOffset,
    int bytes,
    int parts,
    ObjectRange footer,
    long maxTimestamp,
    long firstAppendTime,
    long lastAppendTime) {
  public static final int MAX_BYTES = 1 << 30;

  /** A segment with this many parts is not extended. The last extension may exceed the number. */
  public static final int MAX_PARTS = 1024;

  /** The estimated heap of a remote segment in an open log, without its footer. */
  public static final int HEAP_BYTES = 350;

  /** What the keys of all parts begin with. */
  public static final String KEY_PREFIX = "data/";

  public static final Codec<RemoteSegment> CODEC =
      Messages.of(
          RemoteSegment::new,
          field("id", Codecs.ID, RemoteSegment::id),
          field("baseOffset", Codecs.U64, RemoteSegment::baseOffset),
          field("nextOffset", Codecs.U64, RemoteSegment::nextOffset),
          field("bytes", Codecs.U32, RemoteSegment::bytes),
          field("parts", Codecs.U32, RemoteSegment::parts),
          field("footer", ObjectRange.CODEC, RemoteSegment::footer),
          field("maxTimestamp", Codecs.I64, RemoteSegment::maxTimestamp),
          field("firstAppendTime", Codecs.I64, RemoteSegment::firstAppendTime),
          field("lastAppendTime", Codecs.I64, RemoteSegment::lastAppendTime));

  public static String key(UUID segment, UUID part) {
    return KEY_PREFIX + segment + "/" + part;
  }
}
