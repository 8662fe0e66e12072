/** Consumer group descriptions and lag. Any thread; disk work runs on the worker. */
@NullMarked
package io.minikafka.broker.groups;

import org.jspecify.annotations.NullMarked;
