/** Listens on both addresses of localhost, for every port. Runs on the acceptors' event loops. */
@org.jspecify.annotations.NullMarked
package io.minikafka.net.loopback;
