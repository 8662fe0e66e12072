/**
 * Deterministic simulation: a seed fixes the order of all tasks, the clock and what a crash loses.
 *
 * <p>Any test can give the engine a {@link io.minikafka.sim.SimDisk}, {@link
 * io.minikafka.sim.SimClock} and {@link io.minikafka.sim.SimExecutor}. {@link
 * io.minikafka.sim.World} runs random operations and compares them with {@link
 * io.minikafka.sim.ModelLog}. Everything runs on the test's thread.
 */
@NullMarked
package io.minikafka.sim;

import org.jspecify.annotations.NullMarked;
