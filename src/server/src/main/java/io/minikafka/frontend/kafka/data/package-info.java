/**
 * Kafka's Metadata, Produce, Fetch and ListOffsets. Handlers start on the connection's event loop;
 * decompression and blocking reads run on the worker.
 */
@NullMarked
package io.minikafka.frontend.kafka.data;

import org.jspecify.annotations.NullMarked;
