/**
 * Confluent's REST API as routes and JSON, without a transport. The HTTP port and the broker's own
 * decoders both call it. JSON is read and written on the registry's executors.
 */
@NullMarked
package io.minikafka.registry.rest;

import org.jspecify.annotations.NullMarked;
