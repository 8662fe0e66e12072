/**
 * Searches, reads and resends records for people. Calls come from event loops. The work runs on the
 * search threads in steps of about 50 ms, so searches take turns and never occupy the workers that
 * appends need. Between reads a search holds no file and no scratch memory.
 */
@NullMarked
package io.minikafka.broker.records;

import org.jspecify.annotations.NullMarked;
