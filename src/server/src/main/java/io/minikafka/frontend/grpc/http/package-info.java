/**
 * Admits and authenticates requests on the HTTP port: filters for gRPC calls, and {@code HttpCall}
 * for the plain HTTP APIs. Runs on event loops.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.frontend.grpc.http;
