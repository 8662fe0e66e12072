/**
 * What operators see of a queue's jobs, including the error texts of workers. Any thread may call.
 * Methods that read a log say that they block.
 */
@NullMarked
package io.minikafka.broker.queue;

import org.jspecify.annotations.NullMarked;
