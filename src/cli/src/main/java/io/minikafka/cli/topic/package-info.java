/** The {@code topic} and {@code offsets} commands. Main thread only. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.topic;
