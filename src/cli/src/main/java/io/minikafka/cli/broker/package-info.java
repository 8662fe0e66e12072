/** The {@code broker} and {@code connections} commands. Main thread only. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.broker;
