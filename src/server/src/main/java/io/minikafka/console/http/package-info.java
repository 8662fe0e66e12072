/**
 * The console's request handling: routes, sessions, limits and the defenses against other sites.
 * Runs on the virtual thread of a request, and blocks.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.console.http;
