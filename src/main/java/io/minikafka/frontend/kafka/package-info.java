/**
 * The Kafka protocol on the data port: framing, bounded decoding and dispatch. The sub-packages
 * hold the handlers. Requests start on the connection's event loop and may complete on any thread.
 */
@NullMarked
package io.minikafka.frontend.kafka;

import org.jspecify.annotations.NullMarked;
