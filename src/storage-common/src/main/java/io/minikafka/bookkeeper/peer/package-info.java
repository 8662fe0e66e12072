/**
 * How brokers and storage nodes reach a storage node: its address and mutual TLS. The storage node
 * runs this package too, on a newer BookKeeper and Netty. Calls may block.
 */
@NullMarked
package io.minikafka.bookkeeper.peer;

import org.jspecify.annotations.NullMarked;
