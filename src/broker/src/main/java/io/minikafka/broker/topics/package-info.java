/** Topic administration. Any thread; disk work runs on the worker. */
@NullMarked
package io.minikafka.broker.topics;

import org.jspecify.annotations.NullMarked;
