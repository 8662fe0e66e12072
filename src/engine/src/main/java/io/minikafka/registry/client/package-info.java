/** Reads an outside schema registry, for the broker and for imports. Any thread; blocks. */
@NullMarked
package io.minikafka.registry.client;

import org.jspecify.annotations.NullMarked;
