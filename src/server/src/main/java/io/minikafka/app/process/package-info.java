/**
 * What the process takes from its machine: threads, heap, file descriptors and the data directory.
 * Also how it refuses to start, and how it exits after a fatal error.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.process;
