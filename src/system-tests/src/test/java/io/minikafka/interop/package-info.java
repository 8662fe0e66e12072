/**
 * Runs Apache Kafka's broker and tools as child processes, for interoperability tests and
 * benchmarks. Calls block the calling thread.
 */
@NullMarked
package io.minikafka.interop;

import org.jspecify.annotations.NullMarked;
