/** Append and retention. Each runs on one thread at a time per log. */
@NullMarked
package io.minikafka.log.write;

import org.jspecify.annotations.NullMarked;
