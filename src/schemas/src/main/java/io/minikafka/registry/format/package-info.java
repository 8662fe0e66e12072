/**
 * Parses, prints and compares Avro, Protobuf and JSON schemas as Confluent's registry does. Start
 * at {@link io.minikafka.registry.format.SchemaType#parse}. Nothing here does I/O or reads a clock:
 * limits count steps, so a verdict does not depend on the machine. Each format's library is loaded
 * at its first use.
 */
@NullMarked
package io.minikafka.registry.format;

import org.jspecify.annotations.NullMarked;
