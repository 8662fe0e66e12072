/**
 * Object storage for the engine: {@link io.minikafka.bucket.Bucket}, implemented by {@code
 * bucket.s3}. Any thread; every request blocks.
 */
@NullMarked
package io.minikafka.bucket;

import org.jspecify.annotations.NullMarked;
