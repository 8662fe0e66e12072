/** Result files and the report. Used by one thread. */
@NullMarked
package io.minikafka.bench.output;

import org.jspecify.annotations.NullMarked;
