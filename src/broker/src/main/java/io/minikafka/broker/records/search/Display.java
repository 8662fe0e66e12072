package io.minikafka.broker.records.search;

import io.minikafka.text.DisplayFormat;

/**
 * How a search or read interprets keys and values.
 *
 * @param useRegistry whether {@code AUTO} uses the schema registry, if there is one
 */
public record Display(DisplayFormat key, DisplayFormat value, boolean useRegistry) {}
