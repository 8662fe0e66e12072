package io.minikafka.it.cluster.api;

import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.group.QueueCommandsIT;

/** A queue's pause, counts and jobs pass from a killed leader to the next one. */
@OnCluster
class ClusterQueueCommandsIT extends QueueCommandsIT {}
