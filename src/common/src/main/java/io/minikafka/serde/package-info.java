/**
 * The names of subjects and headers that Kafka's serializers and frameworks agree on. The broker
 * and the console share them. Stateless.
 */
@NullMarked
package io.minikafka.serde;

import org.jspecify.annotations.NullMarked;
