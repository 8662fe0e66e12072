/** Base classes of commands, admin API calls and error reporting. Runs on the calling thread. */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.command;
