package io.minikafka.client;

/**
 * The broker's acknowledgement of a batch, independent of the protocol version.
 *
 * @param durableOffset 0 if not reported
 * @param appendTime −1 if not reported
 */
record ProduceReceipt(
    long baseOffset, long durableOffset, long appendTime, Durability durability) {}
