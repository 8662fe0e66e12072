/**
 * Tests keys, values and headers against patterns, and evaluates expressions on records. It works
 * on the buffers of a scan and takes no scratch memory, which producers need. Nothing here blocks.
 * A matcher or expression belongs to one search, and so to one thread at a time.
 */
@NullMarked
package io.minikafka.broker.match;

import org.jspecify.annotations.NullMarked;
