package io.minikafka.broker.fetch;

import io.minikafka.codec.Blob;
import io.minikafka.result.BrokerError;

/**
 * The result for one partition. The receiver must send or release the records. The meaning of
 * {@code from} and {@code to} depends on the error:
 *
 * <ul>
 *   <li>NONE: {@code to} is the next offset to read.
 *   <li>DAMAGED_RANGE: they are the start and end of the corrupt offsets.
 *   <li>LOG_TRUNCATED: {@code from} is a log epoch (a counter that rises at every broker start and
 *       log truncation), and {@code to} is that epoch's end offset.
 * </ul>
 */
public record PartitionData(
    BrokerError error,
    long highWatermark,
    long lastStableOffset,
    long logStart,
    int epoch,
    long from,
    long to,
    Blob records) {}
