/**
 * The native protocol on the data port: request framing and handlers. Called on event loops; never
 * blocks.
 */
@NullMarked
package io.minikafka.frontend.nativeprotocol;

import org.jspecify.annotations.NullMarked;
