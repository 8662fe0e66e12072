package io.minikafka.log.segment;

/**
 * A range of a remote segment that corresponds to one local segment. It ends between batches.
 *
 * @param position where the part with its first offset begins
 * @param end where the part with its last offset ends
 * @param minLastAppendMs its last batch was not appended before this time
 * @param maxLastAppendMs nor after this one
 */
public record Section(
    long nextOffset, int position, int end, long minLastAppendMs, long maxLastAppendMs) {

  public Section withLastAppendMs(long timeMs) {
    return new Section(nextOffset, position, end, timeMs, timeMs);
  }
}
