/**
 * Kafka's group and committed-offset APIs, translated to coordinator events. Handlers start on the
 * connection's event loop and respond on the thread that made the change durable.
 */
@NullMarked
package io.minikafka.frontend.kafka.group;

import org.jspecify.annotations.NullMarked;
