/**
 * The entry point: {@code serve} starts the broker, and everything else goes to the command line.
 *
 * <p>The JVM calls {@link io.minikafka.main.Main} on its main thread. Nothing imports this package,
 * and it may import every other.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.main;
