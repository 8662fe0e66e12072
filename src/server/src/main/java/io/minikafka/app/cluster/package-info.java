/**
 * Runs a broker as a cluster member: standby, takeover, lease and status. Each class names its
 * threads.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.cluster;
