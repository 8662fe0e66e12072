/** The {@code bench} commands. They start on the main thread. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.bench;
