package io.minikafka.broker.records.resend;

import io.minikafka.broker.records.search.SearchPage;

/**
 * The result of resending what a search found.
 *
 * @param count how many were sent, or would be
 * @param omittedJobs how many were left out, because they are not waiting jobs
 * @param search without records; its remaining ranges include the matches that were not sent
 */
public record ResentMatches(int count, int omittedJobs, SearchPage search) {}
