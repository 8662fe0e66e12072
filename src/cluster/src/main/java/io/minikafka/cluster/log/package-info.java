/**
 * The shared log, a chain of ledgers that holds every file operation in order. The leader writes it
 * and standbys follow it. Work runs on the callers' threads, the timer and the ledgers' callbacks.
 */
@NullMarked
package io.minikafka.cluster.log;

import org.jspecify.annotations.NullMarked;
