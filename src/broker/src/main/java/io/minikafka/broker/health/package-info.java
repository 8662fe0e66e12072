/**
 * The checks behind {@code minikafka doctor} and the console's warnings. They run only when called
 * and keep no state. A call starts on any thread, and continues on workers.
 */
@NullMarked
package io.minikafka.broker.health;

import org.jspecify.annotations.NullMarked;
