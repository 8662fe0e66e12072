/**
 * The dead-letter topics of share groups (KIP-1191): writes their letters, lists them and sends
 * them back. It also lists and sends back the records that failed without such a topic. The group's
 * state says which letters are due, so nothing here needs to survive a restart. Reads run on the
 * search executor, and writes run one after the other.
 */
@NullMarked
package io.minikafka.broker.deadletter;

import org.jspecify.annotations.NullMarked;
