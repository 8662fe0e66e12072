/**
 * The Java client. It produces, consumes and creates topics over the native protocol, and depends
 * only on the JDK.
 *
 * <p>Applications and the command line use {@link io.minikafka.client.Producer}, {@link
 * io.minikafka.client.Consumer} and {@link io.minikafka.client.Admin}, their settings, and the
 * subclasses of {@link io.minikafka.client.MinikafkaException}. A producer and an admin are
 * thread-safe. A consumer is used by one thread at a time, called the polling thread. Each client
 * owns its threads and stops them when it is closed.
 *
 * <p>In a consumer group, {@link io.minikafka.client.Subscription} takes on and releases partitions
 * on the polling thread. {@link io.minikafka.client.Membership} joins, heartbeats and sends commits
 * on the heartbeat thread. They share {@link io.minikafka.client.Ownership} and {@link
 * io.minikafka.client.CommitQueue}. docs/develop/native-client.md states the guarantees. Tags such
 * as [I31] refer to docs/internals/invariants.md.
 */
@NullMarked
package io.minikafka.client;

import org.jspecify.annotations.NullMarked;
