/** The {@code cluster} commands, which call {@code ClusterService}. */
@NullMarked
package io.minikafka.cli.cluster;

import org.jspecify.annotations.NullMarked;
