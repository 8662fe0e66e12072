package io.minikafka.registry;

import java.util.UUID;

/**
 * A version of a subject.
 *
 * @param timestampMs of its registration
 */
public record StoredSchema(
    String subject,
    int version,
    int id,
    UUID guid,
    Schema schema,
    boolean deleted,
    long timestampMs) {}
