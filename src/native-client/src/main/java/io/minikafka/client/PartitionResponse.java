package io.minikafka.client;

import io.minikafka.codec.Bytes;
import io.minikafka.protocol.ErrorCode;

/**
 * One partition's fetch result, independent of the protocol version. A log epoch is a counter that
 * rises at every broker start and log truncation.
 *
 * @param from the first corrupt offset for DAMAGED_RANGE, or the log epoch for LOG_TRUNCATED
 * @param to the next valid offset for DAMAGED_RANGE, or that epoch's end offset for LOG_TRUNCATED
 */
record PartitionResponse(
    ErrorCode error, long highWatermark, long logStart, long from, long to, Bytes entries) {}
