/**
 * The channel through which the console calls the gRPC services in the broker's process, as a
 * logged-in user. Any thread.
 */
@NullMarked
package io.minikafka.frontend.grpc.local;

import org.jspecify.annotations.NullMarked;
