/**
 * Runs Kafka clients, tools and applications as child processes against an in-process broker. Their
 * sources are in {@code src/system-tests/programs}. Calls block the test thread.
 */
@NullMarked
package io.minikafka.interop.clients;

import org.jspecify.annotations.NullMarked;
