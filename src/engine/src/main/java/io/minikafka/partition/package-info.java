/**
 * The behavior of a partition that does not depend on how its log is stored.
 *
 * <p>{@link io.minikafka.partition.Partition} orders appends, assigns offsets, acknowledges batches
 * and tracks the high watermark. It stores batches through {@link
 * io.minikafka.partition.PartitionStore}, which exposes offsets but no files. Appends arrive on
 * event loops; acknowledgements that wait for an fsync complete on the store's flush threads.
 */
@NullMarked
package io.minikafka.partition;

import org.jspecify.annotations.NullMarked;
