package io.minikafka.partition.admin;

/**
 * The storage that a partition uses, from the segment of its log start on.
 *
 * @param bytes of all segments, local and remote
 * @param segments including the active one
 * @param remoteBytes of the segments in the bucket, without their parts below the log start
 * @param remoteEnd the offset after the last segment in the bucket; -1 if there is none
 */
public record LogStats(long bytes, int segments, long remoteBytes, long remoteEnd) {
  public LogStats(long bytes, int segments) {
    this(bytes, segments, 0, -1);
  }

  public long localBytes() {
    return bytes - remoteBytes;
  }
}
