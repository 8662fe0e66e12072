/**
 * The durable values of security, and the parts of the broker that it uses. Changes run on the
 * worker.
 */
@NullMarked
package io.minikafka.security.store;

import org.jspecify.annotations.NullMarked;
