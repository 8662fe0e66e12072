/** Lookups by offset and by time, on a snapshot of the log state. Any thread. */
@NullMarked
package io.minikafka.log.read;

import org.jspecify.annotations.NullMarked;
