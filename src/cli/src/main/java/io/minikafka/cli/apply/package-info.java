/**
 * The commands {@code apply} and {@code export}. Each section of the file has a class that parses,
 * plans and exports it. Only the calls of {@code Prefetched} and of the steps use other threads
 * than the command's.
 */
@NullMarked
package io.minikafka.cli.apply;

import org.jspecify.annotations.NullMarked;
