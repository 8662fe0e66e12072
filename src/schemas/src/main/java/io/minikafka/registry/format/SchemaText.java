package io.minikafka.registry.format;

/**
 * The text of a schema that another one refers to.
 *
 * @param name what the referring schema calls it
 */
public record SchemaText(String name, String text) {}
