/** Tests of cluster mode with real processes, and their harness, {@link TestCluster}. */
package io.minikafka.it.cluster;
