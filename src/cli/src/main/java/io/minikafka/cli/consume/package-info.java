/** The {@code consume} command. Runs on the main thread; a shutdown hook stops it. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.consume;
