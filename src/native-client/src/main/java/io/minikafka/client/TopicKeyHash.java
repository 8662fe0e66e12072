package io.minikafka.client;

import java.util.List;

/**
 * What the partitions of a topic's keys show about the hash that its producers use.
 *
 * @param hash the hash to use: murmur2, crc32, fnv1a or sarama. It is murmur2 unless another hash
 *     fits the oldest and newest keys better.
 * @param sampledKeys the number of distinct recent keys that the broker read
 * @param misplacedKeys how many of those keys {@code hash} would put into another partition
 * @param fitting the hashes that fit those keys equally well, if any does
 */
public record TopicKeyHash(String hash, int sampledKeys, int misplacedKeys, List<String> fitting) {}
