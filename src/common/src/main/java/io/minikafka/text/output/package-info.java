/**
 * The standard output and error of a server, which must not block it when nobody reads them. Each
 * has one thread that writes. Everything here is thread-safe.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.text.output;
