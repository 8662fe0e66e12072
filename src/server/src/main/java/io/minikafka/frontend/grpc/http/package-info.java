/** The HTTP filters that limit, authenticate and forward gRPC calls. They run on event loops. */
@org.jspecify.annotations.NullMarked
package io.minikafka.frontend.grpc.http;
