/**
 * Restores one topic from the bucket's history into the running broker, and stores a recovery point
 * before a change that deletes data.
 *
 * <p>{@link io.minikafka.undo.BucketTopicHistory} is the entry point. A restore blocks one of the
 * bucket's threads, and only one runs at a time.
 */
@NullMarked
package io.minikafka.undo;

import org.jspecify.annotations.NullMarked;
