/**
 * Benchmarks a broker against the I/O baselines of its machine; see
 * docs/reference/running-benchmarks.md.
 *
 * <p>{@code Plan} expands experiments into points. {@code Bench} measures them in order on the
 * calling thread and writes each result before the next point starts.
 */
@NullMarked
package io.minikafka.bench;

import org.jspecify.annotations.NullMarked;
