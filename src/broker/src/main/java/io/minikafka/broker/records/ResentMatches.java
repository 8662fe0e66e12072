package io.minikafka.broker.records;

/**
 * The result of resending what a search found.
 *
 * @param count how many were sent, or would be
 * @param search without records; its remaining ranges include the matches that were not sent
 */
public record ResentMatches(int count, SearchPage search) {}
