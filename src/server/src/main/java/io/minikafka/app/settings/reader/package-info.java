/**
 * Reads the settings from their sources and validates them. {@link
 * io.minikafka.app.settings.reader.SettingsReader} produces the immutable {@link
 * io.minikafka.app.settings.BrokerSettings} at startup. No threads of its own.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.settings.reader;
