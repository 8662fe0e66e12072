/**
 * The {@code schema} commands, and the calls that {@code apply} and {@code import} share with them.
 * One thread.
 */
@NullMarked
package io.minikafka.cli.schema;

import org.jspecify.annotations.NullMarked;
