/** Clients that generate load. {@code Crew} runs each load on its own thread. */
@NullMarked
package io.minikafka.bench.load;

import org.jspecify.annotations.NullMarked;
