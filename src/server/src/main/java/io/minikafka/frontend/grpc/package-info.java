/**
 * The gRPC admin services. They translate between messages and calls of the broker, which they
 * reach through {@link io.minikafka.frontend.grpc.BrokerAccess}. Calls start on event loops; disk
 * access and long listings run on workers.
 *
 * <p>docs/internals/contributing.md lists the files of a new call.
 */
@NullMarked
package io.minikafka.frontend.grpc;

import org.jspecify.annotations.NullMarked;
