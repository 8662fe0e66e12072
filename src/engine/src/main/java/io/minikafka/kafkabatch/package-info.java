/**
 * Kafka record batches (magic 2) as the log stores them: validation, decompression, filtering for
 * compaction, and conversion to native records. Nothing here starts a thread. Work on a compressed
 * batch may block, so it belongs on a worker.
 */
@NullMarked
package io.minikafka.kafkabatch;

import org.jspecify.annotations.NullMarked;
