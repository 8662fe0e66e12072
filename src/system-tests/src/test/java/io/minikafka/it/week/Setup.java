package io.minikafka.it.week;

/** The setups of docs/choose-a-setup.md. The cluster with storage nodes also has a bucket. */
enum Setup {
  SINGLE,
  SINGLE_WITH_BUCKET,
  CLUSTER_WITH_STORAGE_NODES,
  CLUSTER_ON_BUCKET;

  boolean hasBucket() {
    return this != SINGLE;
  }

  boolean isCluster() {
    return this == CLUSTER_WITH_STORAGE_NODES || this == CLUSTER_ON_BUCKET;
  }
}
