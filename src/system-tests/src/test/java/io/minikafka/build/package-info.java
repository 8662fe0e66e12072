/** Checks of the build itself: client API compatibility and Error Prone. Single-threaded. */
@NullMarked
package io.minikafka.build;

import org.jspecify.annotations.NullMarked;
