/** The {@code minikafka schedule} commands. One thread. */
@NullMarked
package io.minikafka.cli.schedule;

import org.jspecify.annotations.NullMarked;
