/** The {@code minikafka transaction} commands. One thread. */
@NullMarked
package io.minikafka.cli.transaction;

import org.jspecify.annotations.NullMarked;
