/**
 * The {@code minikafka} command: everything but {@code serve}.
 *
 * <p>Entry points: {@link io.minikafka.cli.Commands}, {@link io.minikafka.cli.command.Failures},
 * {@link io.minikafka.cli.output.StandardOutput}. Only {@code main} calls in here, on the main
 * thread; nothing here boots the service. Data goes to standard output, all else to standard error.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli;
