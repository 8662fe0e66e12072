/** The {@code backup} commands. They run on the main thread. */
@NullMarked
package io.minikafka.cli.backup;

import org.jspecify.annotations.NullMarked;
