/**
 * Stores ledgers, the root record and the scrub's state as objects in a bucket. {@link
 * io.minikafka.cluster.bucket.BucketStorage} is the entry point, and {@code BucketLedgers} explains
 * the fencing. Uploads and read-ahead run on the executor that {@code BucketStorage} is given.
 *
 * <p>The writer has several objects in flight, and confirms them in order. A lost object looks like
 * one that was never written. A reader therefore takes a free key as the end of the log only if
 * nothing shows that more was confirmed. Each kind of loss has its own evidence:
 *
 * <pre>{@code
 * What is lost                          What reveals the loss
 * Entries of a closed or sealed ledger  The end and the index in ledgers/ID
 * Older entries of the open ledger      The confirmed position in the newest object
 * Newest entries of the open ledger     The watermark
 * ledgers/ID                            A reference to it in the root record or the log
 * root, or its newest version           The existence of any ledger, and the watermark
 * A seal                                The state in ledgers/ID
 * }</pre>
 *
 * <p>The leader writes the {@code Watermark} with each renewal of its lease.
 *
 * <p>A bucket's requests are slow and billed, so the leader reduces their number with {@code
 * FlushPacer}, {@code EarlyResponses} and {@code LogMerger}. It omits an fsync whose only purpose
 * is to order changes, because the shared log already keeps their order. An idle log writes
 * nothing. On a slow link, producers may have only about a second's worth of unconfirmed data; see
 * {@code PutTimes}.
 *
 * <p>Nothing reveals the loss of the objects after a crashed leader's last lease renewal, or of a
 * deleted ledger's seal.
 */
@NullMarked
package io.minikafka.cluster.bucket;

import org.jspecify.annotations.NullMarked;
