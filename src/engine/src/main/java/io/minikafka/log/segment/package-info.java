/**
 * One segment: its file, its indexes, and the cursor and scan over its entries. Segments are shared
 * between threads; a cursor or scan belongs to one.
 */
@NullMarked
package io.minikafka.log.segment;

import org.jspecify.annotations.NullMarked;
