/**
 * Lists and checks recovery points, and restores a data directory or one topic from them. Calls
 * block on the bucket.
 */
@NullMarked
package io.minikafka.log.recoverypoint.restore;

import org.jspecify.annotations.NullMarked;
