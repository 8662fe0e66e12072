/** The entries of the offsets log, and the committed offsets in them. All are immutable. */
@NullMarked
package io.minikafka.group.record;

import org.jspecify.annotations.NullMarked;
