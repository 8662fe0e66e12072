/**
 * How brokers and storage nodes reach a storage node: its address and mutual TLS. The storage
 * node's build compiles this package too, against a newer BookKeeper and Netty. Calls may block.
 */
@NullMarked
package io.minikafka.bookkeeper.peer;

import org.jspecify.annotations.NullMarked;
