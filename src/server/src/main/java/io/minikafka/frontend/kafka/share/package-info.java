/**
 * The Kafka APIs of share groups (KIP-932). Requests start on the connection's event loop and may
 * complete on any thread.
 */
@NullMarked
package io.minikafka.frontend.kafka.share;

import org.jspecify.annotations.NullMarked;
