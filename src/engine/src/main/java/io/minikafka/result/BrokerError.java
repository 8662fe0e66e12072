package io.minikafka.result;

/**
 * Why the broker did not carry out a request. The name is the gRPC reason unless the gRPC front end
 * says otherwise, so it is public API. The order has no meaning.
 */
public enum BrokerError {
  /** Success, in results that have one error for each partition. */
  NONE,

  // Any request.
  INVALID_REQUEST,
  LIMIT_REACHED,
  THROTTLED,
  SHUTTING_DOWN,
  INTERNAL_ERROR,

  // Topics and logs.
  /** No such topic, or no such partition of it. */
  UNKNOWN_TOPIC,
  TOPIC_EXISTS,
  /** For all topics, or by the config of this one. */
  TOPIC_DELETION_DISABLED,
  /** The client's metadata is out of date. */
  NOT_LEADER,
  OFFSET_OUT_OF_RANGE,
  LOG_TRUNCATED,
  DAMAGED_RANGE,
  /** Nothing was written. */
  DISK_FULL,
  /** A write that fails with this may or may not be in the log after a restart. */
  STORAGE_FAILED,
  /** The request needs the offsets of a partition that cannot be read. */
  PARTITION_OFFLINE,
  /** The records are in the bucket, which cannot be read at present. */
  BUCKET_UNAVAILABLE,

  // Rejected batches.
  CORRUPT_MESSAGE,
  MESSAGE_TOO_LARGE,
  /** A record for a compacted topic has no key. */
  KEY_REQUIRED,
  /** The topic validates schema IDs, and a record has none that is registered for it. */
  SCHEMA_NOT_REGISTERED,
  OUT_OF_ORDER_SEQUENCE,
  FENCED_PRODUCER,
  /** The batch does not belong to an ongoing transaction of its producer. */
  INVALID_TRANSACTION,

  // Groups and transactions.
  /** The offsets log is being read, or the coordinator is overloaded. */
  COORDINATOR_LOADING,
  /** The offsets log has failed. The request may or may not have taken effect. */
  COORDINATOR_UNAVAILABLE,
  UNKNOWN_MEMBER,
  ILLEGAL_GENERATION,
  REBALANCE_IN_PROGRESS,
  NOT_OWNER,
  FENCED_INSTANCE,
  UNKNOWN_GROUP,
  GROUP_IN_USE,
  UNKNOWN_TRANSACTIONAL_ID,
  TRANSACTION_NOT_ONGOING,

  // Offset resets.
  UNKNOWN_PLAN,
  /** The state has changed since the preview, the plan or the reset. */
  STATE_MOVED,
  NOTHING_TO_UNDO,
  /** The caller cancelled the request for a plan. */
  WITHDRAWN,

  // Repairs, backups and connections.
  NOT_DAMAGED,
  /** The repair cannot be done in this way, or not now. */
  NOT_POSSIBLE,
  BACKUP_STALLED,
  CANCELLED,
  UNKNOWN_CONNECTION,

  // The schema registry.
  /** No such subject, version or schema id. */
  UNKNOWN_SCHEMA,
  NO_REGISTRY,
  REGISTRY_UNAVAILABLE,

  // Security.
  UNAUTHENTICATED,
  FORBIDDEN,
  UNKNOWN_USER,
  USER_EXISTS,
  SECURITY_DISABLED
}
