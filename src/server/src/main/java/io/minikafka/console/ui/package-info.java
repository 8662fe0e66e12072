/**
 * The parts of a page, and their rendering to HTML. Templates read the public methods of a {@link
 * io.minikafka.console.ui.Block}. Each part belongs to one request and its thread.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.console.ui;
