/**
 * Ledgers, the root record and the scrub's state as objects in a bucket. {@link
 * io.minikafka.cluster.bucket.BucketStorage} is the entry point, and {@code BucketLedgers} explains
 * the fencing. Uploads and read-ahead run on the executor that it is given.
 */
@NullMarked
package io.minikafka.cluster.bucket;

import org.jspecify.annotations.NullMarked;
