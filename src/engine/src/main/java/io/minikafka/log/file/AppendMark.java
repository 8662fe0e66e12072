package io.minikafka.log.file;

import io.minikafka.PartitionId;

/** All records of a partition below the offset had been appended at this wall-clock time. */
public record AppendMark(PartitionId partition, long offset, long wallMs) {}
