/** Tables, JSON and the standard streams. An instance belongs to one thread. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.output;
