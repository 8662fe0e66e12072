/**
 * Finds the records that meet conditions, and shows them. The work runs on the search threads in
 * steps of about 50 ms, so searches take turns.
 */
@NullMarked
package io.minikafka.broker.records.search;

import org.jspecify.annotations.NullMarked;
