/**
 * Checks and appends what clients send, for every front end. {@link
 * io.minikafka.broker.append.Appender} takes the batches of Kafka's and the native protocol, which
 * their clients have placed, on the connection's event loop. {@link
 * io.minikafka.broker.append.RecordAppender} takes the single records of HTTP, gRPC, resends and
 * dead letters, and also places them.
 */
@NullMarked
package io.minikafka.broker.append;

import org.jspecify.annotations.NullMarked;
