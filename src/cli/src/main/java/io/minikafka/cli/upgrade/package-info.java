/** The {@code upgrade} commands, which call {@code BrokerService}. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.upgrade;
