/**
 * Serves the schema registry's REST API on the HTTP port: authentication, the lease, request bodies
 * and flow control. The routes are in {@code registry.rest}. Runs on event loops.
 */
@NullMarked
package io.minikafka.frontend.registry;

import org.jspecify.annotations.NullMarked;
