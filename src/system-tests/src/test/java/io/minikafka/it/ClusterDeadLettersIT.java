package io.minikafka.it;

import io.minikafka.it.cluster.OnCluster;

/** The records that wait for their dead letters pass from a killed leader to the next one. */
@OnCluster
class ClusterDeadLettersIT extends DeadLettersIT {}
