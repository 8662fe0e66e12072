/**
 * The objects under a bucket prefix: their keys and formats, reading them, and the ownership of the
 * prefix. Backup and restore both build on it. Calls block on the bucket.
 */
@NullMarked
package io.minikafka.log.recoverypoint.store;

import org.jspecify.annotations.NullMarked;
