package io.minikafka;

import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The IDs of restored topics.
 *
 * <p>A restored topic needs a new ID, because the original may still exist, and because clients,
 * the journal and recovery points assume that an ID never returns. But its batches carry a hash of
 * the original ID, and those in the bucket cannot be rewritten. The new ID therefore differs only
 * in the bits that are constant in a random UUID: it has a version from 8 to 15, and any variant.
 */
public final class TopicIds {
  private static final int VERSION_SHIFT = 12;
  private static final int VARIANT_SHIFT = 62;
  private static final int VARIANTS = 4;
  private static final int FIRST_RESTORED_VERSION = 8;
  private static final int RESTORED_IDS = 8 * VARIANTS;

  private TopicIds() {}

  public static boolean isRestored(UUID id) {
    return id.version() >= FIRST_RESTORED_VERSION;
  }

  /** The ID under which the topic was first created. */
  public static UUID original(UUID id) {
    return isRestored(id) ? with(id, 4, 2) : id;
  }

  /** The partition whose hash the stored batches carry. */
  public static PartitionId original(PartitionId id) {
    return isRestored(id.topicId()) ? new PartitionId(original(id.topicId()), id.partition()) : id;
  }

  /** The IDs that a restore of this topic can have; none unless the original is a random UUID. */
  public static Stream<UUID> forRestoreOf(UUID id) {
    return IntStream.range(0, RESTORED_IDS)
        .mapToObj(i -> with(id, FIRST_RESTORED_VERSION + i / VARIANTS, i % VARIANTS))
        .filter(restored -> !restored.equals(id) && original(restored).equals(original(id)));
  }

  private static UUID with(UUID id, long version, long variant) {
    return new UUID(
        (id.getMostSignificantBits() & ~(0xfL << VERSION_SHIFT)) | (version << VERSION_SHIFT),
        (id.getLeastSignificantBits() & ~(3L << VARIANT_SHIFT)) | (variant << VARIANT_SHIFT));
  }
}
