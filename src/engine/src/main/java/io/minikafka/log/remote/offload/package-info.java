/**
 * Moves sealed segments to the bucket. A check on the worker finds them, and the upload threads
 * move them. Nothing that an append, a local read or startup needs waits for the bucket.
 */
@NullMarked
package io.minikafka.log.remote.offload;

import org.jspecify.annotations.NullMarked;
