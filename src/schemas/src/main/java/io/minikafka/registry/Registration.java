package io.minikafka.registry;

/**
 * The result of registering a schema.
 *
 * @param created false if the subject had it already
 */
public record Registration(StoredSchema stored, boolean created) {}
