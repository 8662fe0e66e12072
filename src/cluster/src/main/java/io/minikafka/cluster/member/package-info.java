/**
 * What a broker needs in order to be a member of a cluster, on ZooKeeper or on a bucket: the
 * election, and what brokers tell each other. Calls run on their callers' threads.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.cluster.member;
