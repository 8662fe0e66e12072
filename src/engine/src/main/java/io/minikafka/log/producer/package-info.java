/** The state of idempotent producers and transactions, and its snapshots. Any thread. */
@NullMarked
package io.minikafka.log.producer;

import org.jspecify.annotations.NullMarked;
