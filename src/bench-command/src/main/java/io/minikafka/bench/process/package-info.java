/** Starts and inspects the broker under test and controls the page cache. Calls block. */
@NullMarked
package io.minikafka.bench.process;

import org.jspecify.annotations.NullMarked;
