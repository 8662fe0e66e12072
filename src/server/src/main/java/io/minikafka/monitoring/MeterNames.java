package io.minikafka.monitoring;

import java.util.List;

/**
 * All metrics. docs/reference/metrics.md has a row for each under its Prometheus name, and a test
 * checks that the two lists match.
 */
public enum MeterNames {
  PRODUCED_RECORDS("produced.records", Kind.COUNTER, "", "Records written to logs."),
  PRODUCED_BATCHES("produced.batches", Kind.COUNTER, "", "Batches written to logs."),
  PRODUCED_BYTES(
      "produced", Kind.COUNTER, "bytes", "Bytes written to logs, including batch headers."),
  WRITE(
      "write",
      Kind.TIMER,
      "seconds",
      "Duration of one write of one or more batches to the page cache."),
  WRITE_STALLS(
      "write.stalls",
      Kind.COUNTER,
      "",
      "Writes that blocked an event loop for more than 5 ms; the log then moves to a "
          + "worker thread."),
  WRITE_FAILURES("write.failures", Kind.COUNTER, "", "Writes that failed.", "cause"),
  FORCE("force", Kind.TIMER, "seconds", "Duration of one group commit fsync."),
  JOURNAL_WRITTEN_BYTES(
      "journal.written", Kind.COUNTER, "bytes", "Bytes committed to the shared journal."),
  JOURNAL_FULL(
      "journal.full",
      Kind.COUNTER,
      "",
      "Group commits that fsynced each segment because the journal was full."),
  JOURNAL_USED_BYTES(
      "journal.used",
      Kind.GAUGE,
      "bytes",
      "Journal bytes that a restart after a crash would replay.",
      "directory"),
  FORCED_LOGS(
      "forced.logs",
      Kind.COUNTER,
      "",
      "Logs fsynced; divide by the number of group commits for logs per commit."),
  ACKNOWLEDGEMENT(
      "acknowledgement",
      Kind.TIMER,
      "seconds",
      "Time from a batch reaching its partition to its acknowledgement.",
      "durability"),
  UNFLUSHED_BYTES(
      "unflushed", Kind.GAUGE, "bytes", "Bytes written but not yet fsynced.", "directory"),

  FETCHED_RECORDS("fetched.records", Kind.COUNTER, "", "Records returned by fetches."),
  FETCHED_BYTES("fetched", Kind.COUNTER, "bytes", "Log bytes returned by fetches."),
  FETCH_LOST_OFFSETS(
      "fetch.lost.offsets",
      Kind.COUNTER,
      "",
      "Offsets lost to a repair that Kafka fetches skipped."),
  PARKED_FETCHES("parked.fetches", Kind.GAUGE, "", "Fetches waiting for records."),
  PINNED_BYTES(
      "pinned", Kind.GAUGE, "bytes", "Segment bytes held for responses that are being sent."),

  REQUEST(
      "request",
      Kind.TIMER,
      "seconds",
      "Time from receiving a request to its response, including fetch wait time.",
      "api",
      "version"),
  REQUEST_ERRORS(
      "request.errors",
      Kind.COUNTER,
      "",
      "Requests that returned an error.",
      "api",
      "version",
      "error"),
  CONNECTIONS("connections", Kind.GAUGE, "", "Open connections of the data port."),
  CONNECTIONS_OPENED("connections.opened", Kind.COUNTER, "", "Connections that were accepted."),
  CONNECTIONS_REFUSED(
      "connections.refused", Kind.COUNTER, "", "Connections the broker closed.", "reason"),
  AUTHENTICATION_FAILURES(
      "authentication.failures",
      Kind.COUNTER,
      "",
      "Clients refused for invalid or missing credentials.",
      "protocol"),
  SCHEMA_REGISTRY_USAGE(
      "schema.registry.usage.ratio",
      Kind.GAUGE,
      "",
      "The used part of the built-in schema registry's capacity, from 0 to 1."),
  OAUTH_KEYS_STALE(
      "oauth.keys.stale",
      Kind.GAUGE,
      "seconds",
      "How long key downloads have failed. Only with OAuth."),
  TLS_CERTIFICATE_EXPIRY(
      "tls.certificate.expiry.timestamp",
      Kind.GAUGE,
      "seconds",
      "Unix time of the earliest expiry in the served certificate chain. Only with TLS."),
  TLS_CLIENT_CA_EXPIRY(
      "tls.client.ca.expiry.timestamp",
      Kind.GAUGE,
      "seconds",
      "Unix time of the earliest expiry among the client CAs. Only with a client CA file."),
  IN_FLIGHT_BYTES("in.flight", Kind.GAUGE, "bytes", "Bytes of requests and responses in flight."),
  HTTP_CONNECTIONS("http.connections", Kind.GAUGE, "", "Open connections of the HTTP port."),
  HTTP_CONNECTIONS_REFUSED(
      "http.connections.refused",
      Kind.COUNTER,
      "",
      "Connections of the HTTP port that the broker closed.",
      "reason"),
  JOB_REQUEST(
      "http.job.request",
      Kind.TIMER,
      "",
      "Time from a request for jobs to its response, including its wait.",
      "route"),
  JOB_RESPONSES(
      "http.job.responses", Kind.COUNTER, "", "Responses to requests for jobs.", "route", "status"),

  TOPICS("topics", Kind.GAUGE, "", "Topics, internal ones included."),
  PARTITIONS("partitions", Kind.GAUGE, "", "Partitions of all topics."),
  PARTITIONS_UNMEASURED(
      "partitions.unmeasured",
      Kind.GAUGE,
      "",
      "Partitions without their own series because minikafka.metrics.max-partitions is reached."),
  OFFLINE_PARTITIONS(
      "offline.partitions",
      Kind.GAUGE,
      "",
      "Offline partitions; the broker's log gives the reason."),
  DISK_USED_BYTES(
      "disk.used",
      Kind.GAUGE,
      "bytes",
      "Bytes of all local segments in one data directory.",
      "directory"),
  DISK_USABLE_BYTES(
      "disk.usable",
      Kind.GAUGE,
      "bytes",
      "Free space available to the data directory.",
      "directory"),
  ROLLS("rolls", Kind.COUNTER, "", "Segment rolls."),
  TRIMS("trims", Kind.COUNTER, "", "Times retention or DeleteRecords advanced a log start offset."),
  TRIMMED_BYTES(
      "trimmed", Kind.COUNTER, "bytes", "Segment bytes deleted by retention or DeleteRecords."),
  COMPACTION(
      "compaction", Kind.TIMER, "seconds", "Duration of one compaction, including throttling."),
  COMPACTION_INPUT_BYTES(
      "compaction.input", Kind.COUNTER, "bytes", "Segment bytes before compaction."),
  COMPACTION_OUTPUT_BYTES(
      "compaction.output", Kind.COUNTER, "bytes", "Segment bytes after compaction."),
  COMPACTION_REMOVED_RECORDS(
      "compaction.removed.records", Kind.COUNTER, "", "Records that compactions removed."),
  COMPACTION_FAILURES(
      "compaction.failures", Kind.COUNTER, "", "Compactions that were aborted.", "cause"),
  DAMAGED_RANGES("damaged.ranges", Kind.COUNTER, "", "Corrupt offset ranges detected."),
  DISK_CAPACITY_BYTES(
      "disk.capacity",
      Kind.GAUGE,
      "bytes",
      "Size of the volume that holds the data directory.",
      "directory"),
  CORRUPT_RANGES(
      "corrupt.ranges",
      Kind.GAUGE,
      "",
      "Known corrupt offset ranges that have not been repaired or deleted."),
  TRANSACTIONAL_IDS("transactional.ids", Kind.GAUGE, "", "Registered transactional ids."),
  TRANSACTIONAL_IDS_EVICTED(
      "transactional.ids.evicted",
      Kind.COUNTER,
      "",
      "Idle transactional ids deleted to make space."),
  TRANSACTIONAL_ID_OLDEST_IDLE(
      "transactional.id.oldest.idle",
      Kind.GAUGE,
      "seconds",
      "Idle time of the next id to be evicted, or 0."),
  TRANSACTION_CAPACITY(
      "transaction.capacity.used",
      Kind.GAUGE,
      "ratio",
      "Share of the memory or id limit that open transactions take."),
  TRANSACTIONS_OPEN(
      "transactions.open", Kind.GAUGE, "", "Transactions that are ongoing or still completing."),
  TRANSACTION_OLDEST_AGE(
      "transaction.oldest.age", Kind.GAUGE, "seconds", "Age of the oldest open transaction, or 0."),
  RETENTION_HELD(
      "retention.held",
      Kind.GAUGE,
      "",
      "1 while a lowered setting or a clock jump of over three days has deletions on hold."),
  SCRUB_BYTES("scrub", Kind.COUNTER, "bytes", "Bytes verified by the background scrub."),
  SCRUB_ERRORS(
      "scrub.errors", Kind.COUNTER, "", "Segments that the background scrub could not read."),
  SCRUB_COMPLETED(
      "scrub.completed.timestamp",
      Kind.GAUGE,
      "seconds",
      "Unix time at which the last scrub pass ended, or 0."),
  TOPIC_PRODUCED_RECORDS(
      "topic.produced.records", Kind.COUNTER, "", "Records written to a topic.", "topic"),
  TOPIC_PRODUCED_BYTES(
      "topic.produced",
      Kind.COUNTER,
      "bytes",
      "Bytes written to a topic, including batch headers.",
      "topic"),
  TOPIC_FETCHED_RECORDS(
      "topic.fetched.records", Kind.COUNTER, "", "Records fetched from a topic.", "topic"),
  TOPIC_FETCHED_BYTES(
      "topic.fetched", Kind.COUNTER, "bytes", "Bytes fetched from a topic.", "topic"),
  REPAIRS("repairs", Kind.COUNTER, "", "Corrupt ranges repaired."),
  REPAIRED_OFFSETS("repaired.offsets", Kind.COUNTER, "", "Offsets removed by repairs."),
  STRANGERS(
      "strangers",
      Kind.COUNTER,
      "",
      "Unrecognized files and unreadable metadata files in the data directory that were "
          + "ignored or moved aside."),

  RECOVERY_SECONDS("recovery", Kind.GAUGE, "seconds", "How long the last recovery took."),
  RECOVERY_SCANNED_BYTES(
      "recovery.scanned",
      Kind.GAUGE,
      "bytes",
      "Bytes of log the last recovery read and checked; 0 after a clean shutdown."),
  RECOVERY_CUT_BYTES(
      "recovery.cut", Kind.GAUGE, "bytes", "Bytes of torn writes truncated by the last recovery."),

  GROUPS("groups", Kind.GAUGE, "", "Consumer groups that have members or commits."),
  GROUP_CAPACITY(
      "group.capacity.used",
      Kind.GAUGE,
      "ratio",
      "Share of the memory or count limit for new groups that eviction cannot free; at 1 those of the largest family are refused."),
  GROUPS_EVICTED(
      "groups.evicted",
      Kind.COUNTER,
      "",
      "Groups past their retention whose offsets were deleted to make space."),
  GROUP_MEMBERS("group.members", Kind.GAUGE, "", "Members of all groups."),
  GROUP_GENERATIONS(
      "group.generations",
      Kind.GAUGE,
      "",
      "Sum of all group generations; increases with every rebalance."),
  GROUPS_SERVED(
      "groups.served", Kind.GAUGE, "", "1 if the group coordinator is available, otherwise 0."),
  GROUP_LAG_RECORDS(
      "group.lag.records",
      Kind.GAUGE,
      "",
      "High watermark minus the greater of the committed offset and the log start offset.",
      "group",
      "topic",
      "partition"),
  GROUP_LAG_SECONDS(
      "group.lag",
      Kind.GAUGE,
      "seconds",
      "Age of the oldest unread record by append time; 0 if there is none, NaN if it is "
          + "corrupt.",
      "group",
      "topic",
      "partition"),
  GROUP_DELETED_UNREAD(
      "group.deleted.unread.records",
      Kind.GAUGE,
      "",
      "Offsets deleted before the group read them.",
      "group",
      "topic",
      "partition"),
  GROUP_UNCOMMITTED(
      "group.uncommitted.partitions",
      Kind.GAUGE,
      "",
      "Partitions that a group reads and has no commit for.",
      "group"),
  GROUP_IN_FLIGHT(
      "group.in.flight.records",
      Kind.GAUGE,
      "",
      "Records that a share group has acquired and not acknowledged.",
      "group"),
  OUT_OF_ATTEMPTS(
      "share.exhausted.records",
      Kind.COUNTER,
      "",
      "Records that reached a share group's delivery count limit."),
  SHARE_DROPPED(
      "share.dropped.records",
      Kind.COUNTER,
      "",
      "Records that a share group finished without an acceptance or a dead letter: rejected, exhausted or deleted.",
      "reason"),
  DEAD_LETTERS("share.dead.letters", Kind.COUNTER, "", "Dead letters written."),
  DEAD_LETTERS_BLOCKED(
      "share.blocked.records",
      Kind.GAUGE,
      "",
      "Failed records that wait because their dead letters cannot be written."),
  SCHEDULE_LATENESS(
      "schedule.lateness",
      Kind.GAUGE,
      "seconds",
      "How far the slowest schedule is behind the clock."),
  JOB_IDS_FORGOTTEN(
      "job.ids.forgotten",
      Kind.COUNTER,
      "",
      "Job IDs forgotten within their hour for lack of memory."),
  GROUP_LAG_UNMEASURED(
      "group.lag.unmeasured",
      Kind.GAUGE,
      "",
      "Partitions of groups in recent use that lack lag series because minikafka.metrics.max-group-partitions"
          + " is reached."),
  GROUPS_UNMEASURED(
      "groups.unmeasured", Kind.GAUGE, "", "Groups in recent use that lack a lag summary."),
  COMMITS("committed.partitions", Kind.COUNTER, "", "Offset commits, counted per partition."),
  COMMITS_CLAMPED(
      "commits.clamped",
      Kind.COUNTER,
      "",
      "Committed offsets moved back because they were past the recovered log end."),
  COMMITS_EXPIRED("commits.expired", Kind.COUNTER, "", "Committed offsets that expired."),
  REBALANCE(
      "rebalance",
      Kind.TIMER,
      "seconds",
      "Time from the start of a rebalance until all partitions were handed over."),
  REBALANCES_OVERTAKEN(
      "rebalances.overtaken",
      Kind.COUNTER,
      "",
      "Rebalances superseded by another before they finished."),
  PARTITIONS_MOVED(
      "moved.partitions", Kind.COUNTER, "", "Partitions reassigned to a different member."),
  COORDINATOR_MAILBOX(
      "coordinator.mailbox", Kind.GAUGE, "", "Coordinator events queued or in progress."),
  GROUPS_LOAD_SECONDS(
      "groups.load", Kind.GAUGE, "seconds", "Duration of the last load of the offsets log."),
  GROUPS_LOADED_RECORDS(
      "groups.loaded.records", Kind.GAUGE, "", "Records read by the last load of the offsets log."),
  GROUP_FAILURES(
      "group.failures",
      Kind.COUNTER,
      "",
      "Failed appends to the offsets log; each makes the coordinator reload."),
  GROUP_STALLS(
      "group.stalls",
      Kind.COUNTER,
      "seconds",
      "Time the broker stalled while groups had members; sessions are extended by this time."),

  CLUSTER_ROLE(
      "cluster.role",
      Kind.GAUGE,
      "",
      "1 for this broker's role: leader, taking-over, standby or joining.",
      "cluster_id",
      "role"),
  CLUSTER_LAG(
      "cluster.lag",
      Kind.GAUGE,
      "seconds",
      "Time since this standby last reached the end of the log; 0 on the leader.",
      "cluster_id"),
  CLUSTER_STANDBYS(
      "cluster.standbys", Kind.GAUGE, "", "Standbys that lag by at most 10 s.", "cluster_id"),
  CLUSTER_FAILOVERS(
      "cluster.failovers",
      Kind.GAUGE,
      "",
      "Leader changes since the cluster was created.",
      "cluster_id"),
  CLUSTER_SNAPSHOT_AGE(
      "cluster.snapshot.age",
      Kind.GAUGE,
      "seconds",
      "Time since the last snapshot, or since startup if there is none.",
      "cluster_id"),
  CLUSTER_CACHE_BYTES(
      "cluster.cache", Kind.GAUGE, "bytes", "Size of this broker's cache.", "cluster_id"),
  CLUSTER_FILES(
      "cluster.files", Kind.GAUGE, "", "Files and directories in the cluster.", "cluster_id"),
  CLUSTER_FILE_LIMIT(
      "cluster.file.limit",
      Kind.GAUGE,
      "",
      "Number of files at which this broker would refuse writes.",
      "cluster_id"),
  CLUSTER_CLOCK_SKEW(
      "cluster.clock.skew",
      Kind.GAUGE,
      "seconds",
      "Largest difference between a node's clock and the cluster's time.",
      "cluster_id"),
  CLUSTER_CERTIFICATE_EXPIRY(
      "cluster.certificate.expiry.timestamp",
      Kind.GAUGE,
      "seconds",
      "Unix time of the earliest expiry of any node's cluster certificate or its CA; NaN without TLS.",
      "cluster_id"),
  CLUSTER_STORAGE_NODES(
      "cluster.storage.nodes",
      Kind.GAUGE,
      "",
      "Storage nodes that are up, read-only, unready, refilling or missing.",
      "cluster_id",
      "state"),
  CLUSTER_UNDER_REPLICATED_LEDGERS(
      "cluster.under.replicated.ledgers",
      Kind.GAUGE,
      "",
      "Ledgers with a copy on a missing or refilling node.",
      "cluster_id"),
  CLUSTER_UNDER_REPLICATED_BYTES(
      "cluster.under.replicated",
      Kind.GAUGE,
      "bytes",
      "Size of the closed under-replicated ledgers.",
      "cluster_id"),
  CLUSTER_UNAVAILABLE_LEDGERS(
      "cluster.unavailable.ledgers",
      Kind.GAUGE,
      "",
      "Ledgers without a complete copy on the running nodes.",
      "cluster_id"),
  CLUSTER_CORRUPT_LEDGERS(
      "cluster.corrupt.ledgers",
      Kind.GAUGE,
      "",
      "Ledgers with a corrupt or missing copy that has been found and not repaired.",
      "cluster_id"),
  CLUSTER_USABLE_BYTES(
      "cluster.usable", Kind.GAUGE, "bytes", "Bytes that producers can still write.", "cluster_id"),
  CLUSTER_CAPACITY_BYTES(
      "cluster.capacity",
      Kind.GAUGE,
      "bytes",
      "Bytes that an empty cluster could store and still repair the loss of any one node.",
      "cluster_id"),

  BUCKET_RECOVERY_POINT_AGE(
      "bucket.recovery.point.age",
      Kind.GAUGE,
      "seconds",
      "Age of the state that a restore would return; before the first recovery point, the time since startup."),
  BUCKET_RECOVERY_POINT_BYTES(
      "bucket.recovery.point", Kind.GAUGE, "bytes", "Bytes that a restore would download."),
  BUCKET_OWNER(
      "bucket.owner",
      Kind.GAUGE,
      "",
      "1 if this broker owns the bucket, 0 if it does not, NaN while that is unknown."),
  BUCKET_PROBLEMS(
      "bucket.problems",
      Kind.GAUGE,
      "",
      "Problems that the bucket status lists, apart from its own request."),
  BUCKET_MISSING_OFFSETS(
      "bucket.missing.offsets",
      Kind.GAUGE,
      "",
      "Offsets of remote segments whose objects the bucket has lost."),
  BUCKET_RETENTION_PAUSED(
      "bucket.retention.paused",
      Kind.GAUGE,
      "",
      "1 from a restore of an earlier time until retention is resumed."),
  BUCKET_OFFLOAD_LAG(
      "bucket.offload.lag",
      Kind.GAUGE,
      "seconds",
      "How long the oldest local segment has been due for the bucket, or 0."),
  BUCKET_OFFLOAD_LAG_BYTES(
      "bucket.offload.lag.bytes",
      Kind.GAUGE,
      "bytes",
      "Bytes of the local segments that are due for the bucket."),
  BUCKET_OFFLOADED_BYTES(
      "bucket.offloaded", Kind.COUNTER, "bytes", "Segment bytes moved to the bucket."),
  BUCKET_REMOTE_BYTES(
      "bucket.remote", Kind.GAUGE, "bytes", "Bytes of the segments that are only in the bucket."),
  BUCKET_REMOTE_SEGMENTS("bucket.remote.segments", Kind.GAUGE, "", "Segments in the bucket."),
  BUCKET_REMOTE_SEGMENT_LIMIT(
      "bucket.remote.segment.limit",
      Kind.GAUGE,
      "",
      "Number of remote segments at which the offload stops."),
  BUCKET_CACHE_BYTES("bucket.cache", Kind.GAUGE, "bytes", "Downloaded bytes on the local disk."),
  BUCKET_REQUESTS(
      "bucket.requests",
      Kind.COUNTER,
      "",
      "Requests to the bucket, including retries: put, get, list or delete.",
      "operation"),
  BUCKET_REQUEST_FAILURES(
      "bucket.request.failures",
      Kind.COUNTER,
      "",
      "Requests to the bucket that failed.",
      "operation"),
  BUCKET_UPLOADED_BYTES("bucket.uploaded", Kind.COUNTER, "bytes", "Bytes uploaded to the bucket."),
  BUCKET_DOWNLOADED_BYTES(
      "bucket.downloaded", Kind.COUNTER, "bytes", "Bytes downloaded from the bucket."),
  BUCKET_FAILURES(
      "bucket.failures",
      Kind.COUNTER,
      "",
      "Attempts that failed after all retries: offload or recovery-point.",
      "task"),

  ALLOCATED_BYTES(
      "allocated", Kind.COUNTER, "bytes", "Heap bytes allocated since the process started."),
  OUTPUT_DROPPED_LINES(
      "output.dropped.lines",
      Kind.COUNTER,
      "",
      "Log lines dropped because the output stalled or failed."),

  LOG_SIZE_BYTES(
      "log.size",
      Kind.GAUGE,
      "bytes",
      "Bytes of a partition's log, local and in the bucket.",
      "topic",
      "partition"),
  SEGMENTS("segments", Kind.GAUGE, "", "Segments of a partition's log.", "topic", "partition"),
  LOG_START_OFFSET(
      "log.start.offset",
      Kind.GAUGE,
      "",
      "First offset of a partition that can be read.",
      "topic",
      "partition"),
  LOG_END_OFFSET(
      "log.end.offset",
      Kind.GAUGE,
      "",
      "Next offset a partition will assign.",
      "topic",
      "partition"),
  DURABLE_OFFSET(
      "durable.offset",
      Kind.GAUGE,
      "",
      "Offset below which all records of a partition are fsynced.",
      "topic",
      "partition"),
  HIGH_WATERMARK(
      "high.watermark",
      Kind.GAUGE,
      "",
      "Offset below which records of a partition are visible to consumers.",
      "topic",
      "partition");

  enum Kind {
    COUNTER,
    GAUGE,
    /** A histogram of durations. */
    TIMER
  }

  private static final String PREFIX = "minikafka.";

  private final String name;
  private final Kind kind;
  private final String unit;
  private final String description;
  private final List<String> labels;

  MeterNames(String name, Kind kind, String unit, String description, String... labels) {
    this.name = PREFIX + name;
    this.kind = kind;
    this.unit = unit;
    this.description = description;
    this.labels = List.of(labels);
  }

  /** The Micrometer name; the registry appends the unit and {@code _total}. */
  String meter() {
    return name;
  }

  Kind kind() {
    return kind;
  }

  /** Empty for a count. */
  String unit() {
    return unit;
  }

  String description() {
    return description;
  }

  List<String> labels() {
    return labels;
  }
}
