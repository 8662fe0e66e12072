/** The {@code produce} command. The main thread reads; producer threads report the results. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.produce;
