/**
 * Decides when logs are fsynced: each segment on its own, many through the journal, or all at once
 * on a replicated disk. Requests come from any thread, and fsyncs run on the flush threads.
 */
@NullMarked
package io.minikafka.log.flush;

import org.jspecify.annotations.NullMarked;
