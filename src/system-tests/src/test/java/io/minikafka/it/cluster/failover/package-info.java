/** Tests of leader changes, and of a cluster under injected faults. */
@NullMarked
package io.minikafka.it.cluster.failover;

import org.jspecify.annotations.NullMarked;
