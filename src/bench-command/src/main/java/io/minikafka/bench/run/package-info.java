/** The procedure of each experiment. Runs on the command's main thread. */
@NullMarked
package io.minikafka.bench.run;

import org.jspecify.annotations.NullMarked;
