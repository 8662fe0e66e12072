/**
 * Benchmark points and their results. Immutable, except for builders and histograms, which one
 * thread writes.
 */
@NullMarked
package io.minikafka.bench.model;

import org.jspecify.annotations.NullMarked;
