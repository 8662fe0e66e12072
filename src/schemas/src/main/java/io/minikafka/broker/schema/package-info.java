/**
 * Converts Avro, Protobuf and JSON Schema records to and from JSON, with schemas from a
 * Confluent-compatible registry. Each format's library is loaded at its first use. Requests to the
 * registry, and encoding, run on one thread of their own, so decoding never waits for the network.
 */
@NullMarked
package io.minikafka.broker.schema;

import org.jspecify.annotations.NullMarked;
