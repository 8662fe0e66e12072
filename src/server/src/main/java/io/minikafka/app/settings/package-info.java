/**
 * Declares, reads and validates the broker's settings. {@link
 * io.minikafka.app.settings.SettingsReader} produces the immutable {@link
 * io.minikafka.app.settings.BrokerSettings} at startup. Names, defaults and ranges are derived from
 * that interface. No threads of its own.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.settings;
