package io.minikafka.broker.schema;

/**
 * A schema as the registry returns it.
 *
 * @param name what the referring schema calls it; empty for the root
 */
record SchemaText(String name, String text) {}
