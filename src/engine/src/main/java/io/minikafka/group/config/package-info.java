/** The configs of a group, with Kafka's names, and their encoding. Immutable. */
@org.jspecify.annotations.NullMarked
package io.minikafka.group.config;
