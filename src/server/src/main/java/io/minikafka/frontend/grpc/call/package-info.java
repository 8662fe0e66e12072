/**
 * What every gRPC call passes through: its caller, permission, limits, flow control and status.
 * Calls start on event loops.
 */
@NullMarked
package io.minikafka.frontend.grpc.call;

import org.jspecify.annotations.NullMarked;
