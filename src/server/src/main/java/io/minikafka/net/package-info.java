/**
 * The data port: framing, sendfile and back-pressure. {@link io.minikafka.net.DataServer} listens,
 * and binds each connection to a {@link io.minikafka.net.WireProtocol}, which the front ends
 * implement.
 *
 * <p>Each connection lives on one event loop; responses from other threads are queued to it.
 * Nothing blocks, except that small file slices are copied from the page cache.
 *
 * <p>A request uses four kinds of memory in turn. The list shows what happens when each kind runs
 * out:
 *
 * <ol>
 *   <li>Frames ({@code NetMemory}, {@code FrameQueue}): the broker stops reading the socket, and
 *       slow produce requests move to a temporary file ({@code SlowFrameTimer}).
 *   <li>Decoded requests ({@code RequestHeap}): the request queues, and parked fetches return
 *       early.
 *   <li>A batch being decompressed or converted ({@code ScratchMemory}): a large batch waits for
 *       its turn.
 *   <li>Unread responses ({@code Fetcher}, {@code SpillFiles}): fetches shrink, and a large batch
 *       goes to a temporary file.
 * </ol>
 */
@NullMarked
package io.minikafka.net;

import org.jspecify.annotations.NullMarked;
