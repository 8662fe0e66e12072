/**
 * Kafka's transaction coordinator as a pure state machine. Only one thread may use it at a time. It
 * shares the offsets log with consumer groups, so a commit decision and its consumer offsets are
 * one atomic batch.
 *
 * <p>Each transactional id has one stored {@link io.minikafka.transaction.Transaction}, whose state
 * changes as follows. "Finished" stands for EMPTY, COMPLETE_COMMIT and COMPLETE_ABORT.
 *
 * <pre>{@code
 * From            To               Cause
 * no such id      EMPTY            InitProducerId
 * finished        EMPTY            InitProducerId
 * finished        ONGOING          The producer adds a partition or a group
 * finished        PREPARE_ABORT    EndTxn(abort) from a KIP-890 producer, unless it is a retry
 * finished        no such id       The id expires or is evicted
 * ONGOING         PREPARE_COMMIT   EndTxn(commit), once all partitions have fsynced the records
 * ONGOING         PREPARE_ABORT    EndTxn(abort), or the broker aborts the transaction
 * PREPARE_COMMIT  COMPLETE_COMMIT  All control batches (transaction markers) are durable
 * PREPARE_ABORT   COMPLETE_ABORT   All control batches are durable
 * }</pre>
 *
 * <p>The broker aborts a transaction when it times out, when InitProducerId arrives for its id
 * before EndTxn, or when an operator requests it. It also does so when a partition fails to fsync
 * the records, when records may have been lost in a crash, a repair or a restore, and when the
 * offsets of one of its groups are reset. Each of these aborts raises the epoch, which fences the
 * producer.
 *
 * <p>A small transaction waits for four sequential fsyncs:
 *
 * <ol>
 *   <li>The coordinator stores the added partitions, which then accept the producer's batches.
 *   <li>The records are fsynced, by Produce or at the latest by EndTxn.
 *   <li>One batch stores the decision to commit, and commits the consumer offsets.
 *   <li>All partitions write their control batches.
 * </ol>
 *
 * <p>The COMPLETE states are stored lazily. A restart may therefore repeat step 4, which does
 * nothing in a partition that already has its control batch.
 */
@NullMarked
package io.minikafka.transaction;

import org.jspecify.annotations.NullMarked;
