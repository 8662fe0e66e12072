package io.minikafka.net.memory;

/**
 * A frame's request for memory.
 *
 * @param arrival the frame's unique place in the order of arrival
 * @param onGranted called once if the frame has to wait, on any thread, possibly before {@link
 *     NetMemory#reserve} returns
 */
public record Reservation(long bytes, long arrival, Runnable onGranted) {}
