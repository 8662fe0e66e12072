/**
 * The continuous backup in a bucket: recovery points, the ownership of the prefix, restore, and the
 * deletion of unused objects. {@link io.minikafka.log.recoverypoint.BucketBackup} runs in a broker,
 * and {@link io.minikafka.log.recoverypoint.restore.BucketRestore} before one starts. Calls block
 * unless they say otherwise, and the other classes are used by one thread at a time.
 *
 * <pre>
 * owner/RANK      a head; the highest one names the owner and the latest recovery point
 * recovery/ID     a recovery point's list of files, or a pack of their bytes
 * data/ID/ID      a part of a remote segment
 * </pre>
 *
 * <p>No key is written with two contents, so a late or repeated PUT replaces nothing.
 */
@NullMarked
package io.minikafka.log.recoverypoint;

import org.jspecify.annotations.NullMarked;
