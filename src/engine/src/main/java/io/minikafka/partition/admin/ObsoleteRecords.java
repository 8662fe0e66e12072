package io.minikafka.partition.admin;

/** Selects records that compaction removes even if they are the newest of their key. Any thread. */
public interface ObsoleteRecords {
  ObsoleteRecords NONE = (_, _) -> false;

  boolean contains(long offset, long timestamp);
}
