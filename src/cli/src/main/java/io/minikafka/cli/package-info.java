/**
 * The {@code minikafka} command: everything but {@code serve}.
 *
 * <p>Entry points: {@link io.minikafka.cli.Commands}, {@link io.minikafka.cli.command.Failures},
 * {@link io.minikafka.cli.output.StandardOutput}. Only {@code main} calls in here, on the main
 * thread; nothing here boots the service. Data goes to standard output, all else to standard error.
 *
 * <p>To add a command, extend a class from {@code cli.command}. List it in its parent or {@code
 * Commands}, in {@code CommandLineContractTest} and in {@code ConsentRuleTest}. Its help needs an
 * example. Run {@code ./mvnw test -Dtest=CommandReferenceTest -Dcommands=write}.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli;
