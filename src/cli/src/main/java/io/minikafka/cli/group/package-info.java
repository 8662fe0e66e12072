/** The {@code group} and {@code lag} commands. Main thread only. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.group;
