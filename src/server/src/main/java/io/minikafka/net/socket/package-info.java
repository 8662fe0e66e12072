/**
 * Keeps the unread input of a peer that has disconnected, for the data port and the relays. Runs on
 * event loops.
 */
@NullMarked
package io.minikafka.net.socket;

import org.jspecify.annotations.NullMarked;
