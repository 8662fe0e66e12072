/** The state of transactions and idempotent producers, and the producers' snapshot. Any thread. */
@NullMarked
package io.minikafka.log.producer;

import org.jspecify.annotations.NullMarked;
