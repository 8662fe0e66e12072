/**
 * What every front end on the HTTP port shares: access to the broker, the origin and credentials of
 * a request, and its admission. {@code HttpCall} runs a request to a plain HTTP API. Runs on event
 * loops.
 */
@NullMarked
package io.minikafka.frontend.http;

import org.jspecify.annotations.NullMarked;
