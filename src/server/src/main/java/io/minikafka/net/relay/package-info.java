/**
 * Relays the data connections of a cluster's standby to its leader. TLS and SASL stay between the
 * client and the leader. Runs on event loops; a single broker does not use it.
 */
@NullMarked
package io.minikafka.net.relay;

import org.jspecify.annotations.NullMarked;
