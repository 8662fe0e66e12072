/** Kafka's transaction APIs. Handlers start on the event loop and respond on any thread. */
@NullMarked
package io.minikafka.kafka.transaction;

import org.jspecify.annotations.NullMarked;
