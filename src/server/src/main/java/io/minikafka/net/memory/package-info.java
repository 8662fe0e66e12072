/** Memory accounting for the data port. {@code NetMemory} is shared by all threads. */
@NullMarked
package io.minikafka.net.memory;

import org.jspecify.annotations.NullMarked;
