package io.minikafka.client;

import java.util.List;

/**
 * What the partitions of a topic's newest keys show about the hash that its producers use.
 *
 * @param hash the hash to use: murmur2, crc32, fnv1a or sarama. It is fnv1a unless another hash
 *     fits the keys better.
 * @param sampledKeys the number of keys that the broker read
 * @param misplacedKeys how many of those keys {@code hash} would put into another partition
 * @param fitting the hashes that fit the keys equally well, if any does
 */
public record TopicKeyHash(String hash, int sampledKeys, int misplacedKeys, List<String> fitting) {}
