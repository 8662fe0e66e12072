package io.minikafka.it.cluster.api;

import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.group.DeadLettersIT;

/** The records that wait for their dead letters pass from a killed leader to the next one. */
@OnCluster
class ClusterDeadLettersIT extends DeadLettersIT {}
