/**
 * Translates the variables of Apache's and Confluent's Kafka images for {@code serve --kafka-env}.
 * {@link io.minikafka.app.kafkaenv.KafkaEnv} is the entry point. Runs once, on the main thread,
 * before the settings are read. Errors and notes name variables and never quote a secret.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.kafkaenv;
