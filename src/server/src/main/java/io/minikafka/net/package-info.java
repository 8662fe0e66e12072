/**
 * The data port: framing, sendfile and back-pressure. {@link io.minikafka.net.DataServer} listens,
 * and binds each connection to a {@link io.minikafka.net.WireProtocol}, which the front ends
 * implement.
 *
 * <p>Each connection lives on one event loop; responses from other threads are queued to it.
 * Nothing blocks, except that small file slices are copied from the page cache.
 */
@NullMarked
package io.minikafka.net;

import org.jspecify.annotations.NullMarked;
