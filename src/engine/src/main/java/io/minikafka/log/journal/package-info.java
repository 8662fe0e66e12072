/**
 * The files of the shared journal, which lets one fsync cover many partitions: writing, reading and
 * replay into segments. It knows nothing of open logs and starts no threads.
 */
@NullMarked
package io.minikafka.log.journal;

import org.jspecify.annotations.NullMarked;
