/**
 * Declares the broker's settings, and parses those with a syntax of their own. Names, defaults and
 * ranges are derived from {@link io.minikafka.app.settings.BrokerSettings}. No threads of its own.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.settings;
