/**
 * Kafka's admin APIs for topics, configs and the cluster. Handlers start on the connection's event
 * loop; changes run on the worker and are durable and visible before the response is sent.
 */
@NullMarked
package io.minikafka.frontend.kafka.admin;

import org.jspecify.annotations.NullMarked;
