/**
 * Gives the records of a share group to workers that keep no connection, such as HTTP clients. A
 * worker takes some jobs, and settles each with a {@link io.minikafka.broker.jobs.Receipt}. Called
 * on event loops, and never blocks.
 */
@NullMarked
package io.minikafka.broker.jobs;

import org.jspecify.annotations.NullMarked;
