package io.minikafka.registry;

/**
 * A version that a schema imports.
 *
 * @param name what the referring schema calls it
 */
public record Reference(String name, String subject, int version) {}
