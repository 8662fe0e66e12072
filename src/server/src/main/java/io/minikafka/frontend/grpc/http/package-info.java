/** HTTP filters that run on event loops before a gRPC call reaches its service. */
@org.jspecify.annotations.NullMarked
package io.minikafka.frontend.grpc.http;
