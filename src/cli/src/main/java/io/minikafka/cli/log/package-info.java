/** The {@code log} commands. Main thread only. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.log;
