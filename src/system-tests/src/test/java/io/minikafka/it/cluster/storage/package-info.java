/** Tests of a cluster's stored data and of the storage nodes' volumes. */
@NullMarked
package io.minikafka.it.cluster.storage;

import org.jspecify.annotations.NullMarked;
