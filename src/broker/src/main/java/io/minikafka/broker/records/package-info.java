/**
 * Admits and audits the searches, reads and resends of users, within their share of memory. Calls
 * come from event loops, and the work runs on the search threads, never on the workers that appends
 * need. Imports go from {@code resend} to {@code search} and {@code keys}, and from all three to
 * {@code scan}.
 */
@NullMarked
package io.minikafka.broker.records;

import org.jspecify.annotations.NullMarked;
