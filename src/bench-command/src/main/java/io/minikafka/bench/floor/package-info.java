/** Network and disk baselines, measured without a broker. One thread calls {@code Floors}. */
@NullMarked
package io.minikafka.bench.floor;

import org.jspecify.annotations.NullMarked;
