/**
 * Benchmarks a broker against the I/O baselines of its machine; see
 * docs/reference/running-benchmarks.md.
 *
 * <p>A point is one combination of parameters to measure. A baseline is what the machine achieves
 * without a broker; commands, columns and class names call it a floor.
 *
 * <p>{@code Plan} expands experiments into points. {@code Bench} measures them in order on the
 * calling thread and writes each result before the next point starts.
 */
@NullMarked
package io.minikafka.bench;

import org.jspecify.annotations.NullMarked;
