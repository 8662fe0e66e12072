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
 * <p>Adjacent segments, concatenated, are a valid segment, so this one can replace several. A part
 * has a random ID, and holds whole batches: at most 4 MiB, or one larger batch. The last part of
 * each upload ends with a footer, whose indexes are sampled to 48 KiB. Older footers are ignored.
 * After an accepted loss, a part with one lost gap replaces each missing range, and the last of
 * those parts holds the new footer.
 *
 * <p>The log start can lie inside a remote segment. Compaction and a skipping repair upload their
 * result under a new ID, and a truncating repair is refused. A missing or short object, or a
 * corrupt footer, is a storage error, which is never recorded as corruption.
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
