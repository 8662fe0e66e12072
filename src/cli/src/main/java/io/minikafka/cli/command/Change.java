package io.minikafka.cli.command;

import java.util.concurrent.Callable;

/** A command that changes something, unless it is told {@code --dry-run}. */
public interface Change extends Callable<Integer> {}
