/**
 * The console's pages and actions. Each translates a request to admin calls, and their results to a
 * page or dialog. Stateless; runs on the virtual thread of a request.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.console.view;
