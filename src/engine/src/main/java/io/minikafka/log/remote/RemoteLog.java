package io.minikafka.log.remote;

import io.minikafka.PartitionId;
import java.util.List;

/** The remote segments of one partition, oldest first, and its log start offset. */
public record RemoteLog(PartitionId id, long start, List<RemoteSegment> segments) {}
