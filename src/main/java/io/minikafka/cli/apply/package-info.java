/**
 * The commands {@code apply} and {@code export}. Each section of the file has a class that parses,
 * plans and exports it. Everything runs on the command's thread.
 */
@NullMarked
package io.minikafka.cli.apply;

import org.jspecify.annotations.NullMarked;
