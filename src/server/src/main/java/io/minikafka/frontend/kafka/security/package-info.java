/** Kafka's admin APIs for security. Handlers start on the event loop; changes run on the worker. */
@NullMarked
package io.minikafka.frontend.kafka.security;

import org.jspecify.annotations.NullMarked;
