/** Clients that generate load. {@code LoadThreads} runs each load on its own thread. */
@NullMarked
package io.minikafka.bench.load;

import org.jspecify.annotations.NullMarked;
