/** Tests of the clients' APIs and the commands against a cluster. */
@NullMarked
package io.minikafka.it.cluster.api;

import org.jspecify.annotations.NullMarked;
