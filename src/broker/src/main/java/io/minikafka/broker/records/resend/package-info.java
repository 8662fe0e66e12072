/**
 * Appends copies of stored records to a topic. Calls come from any thread; the copies are read on
 * the search threads, one window at a time.
 */
@NullMarked
package io.minikafka.broker.records.resend;

import org.jspecify.annotations.NullMarked;
