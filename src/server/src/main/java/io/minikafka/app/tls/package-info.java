/** Loads the broker's certificate at startup, and reloads it when its files change. */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.tls;
