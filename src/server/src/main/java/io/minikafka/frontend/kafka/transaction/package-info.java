/** Kafka's transaction APIs. Handlers start on the event loop and respond on any thread. */
@NullMarked
package io.minikafka.frontend.kafka.transaction;

import org.jspecify.annotations.NullMarked;
