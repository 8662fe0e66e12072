/**
 * The native format of records and batches, which is the same on the wire and on disk; see
 * docs/internals/storage-format.md.
 *
 * <p>An entry is a unit of this format, such as a record or a batch header. {@link
 * io.minikafka.record.Entry} accesses the fields of an entry in a buffer, and {@link
 * io.minikafka.record.RecordCursor} iterates over entries. {@link io.minikafka.record.BatchMarker}
 * is the batch header. {@link io.minikafka.record.BatchBuilder} writes a batch, {@link
 * io.minikafka.record.BatchCheck} validates a produced one, and {@link
 * io.minikafka.record.RecordReader} reads records. {@link io.minikafka.record.V0Entries} is the
 * format for version 0 clients. Stateful objects are not thread-safe. No call blocks.
 */
@NullMarked
package io.minikafka.record;

import org.jspecify.annotations.NullMarked;
