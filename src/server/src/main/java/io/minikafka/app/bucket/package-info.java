/** Connects a broker to its bucket. Nothing here is loaded without one. */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.bucket;
