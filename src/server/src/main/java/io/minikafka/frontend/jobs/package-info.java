/**
 * Serves jobs over HTTP: any HTTP client can send records, and work in a share group. Runs on event
 * loops.
 *
 * <p>{@code JobRoute} lists the routes. A {@code JobCall} authenticates one request, and {@code
 * JobRoutes} passes it to the route's handler. The handler authorizes the call, and refuses it by
 * throwing a {@code JobError}.
 *
 * <p>To add a route or a parameter, also describe it in docs/reference/jobs-openapi.yaml.
 */
@NullMarked
package io.minikafka.frontend.jobs;

import org.jspecify.annotations.NullMarked;
