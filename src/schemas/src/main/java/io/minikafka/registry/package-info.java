/**
 * The built-in schema registry: its rules, its index on the heap, and its log. Front ends enter
 * through {@link io.minikafka.registry.BuiltInRegistry}, which never blocks. The other classes run
 * on its three executors, of which only one makes changes.
 */
@NullMarked
package io.minikafka.registry;

import org.jspecify.annotations.NullMarked;
