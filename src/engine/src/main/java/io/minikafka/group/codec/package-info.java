/** Encodes and decodes the entries of the offsets log. Stateless; any thread may call it. */
@NullMarked
package io.minikafka.group.codec;

import org.jspecify.annotations.NullMarked;
