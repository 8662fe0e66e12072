/**
 * Draws the charts of a benchmark run. Only this package needs XChart and {@code java.desktop}.
 * Both are left out of the broker's runtime, so it runs in a separate process, with the files that
 * the build puts in {@code target/report}.
 *
 * <p>{@link io.minikafka.bench.report.Charts} is the main class; nothing imports this package.
 */
@NullMarked
package io.minikafka.bench.report;

import org.jspecify.annotations.NullMarked;
