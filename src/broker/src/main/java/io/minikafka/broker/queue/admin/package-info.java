/**
 * What operators ask of a queue: its counts, its jobs, a pause and a purge. Every interface calls
 * {@link io.minikafka.broker.queue.admin.QueueAdministration}, from any thread. The groups are read
 * on the coordinator's thread, and the logs on the search threads.
 */
@NullMarked
package io.minikafka.broker.queue.admin;

import org.jspecify.annotations.NullMarked;
