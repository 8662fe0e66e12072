/**
 * The {@code import} command. It speaks Kafka's protocol to both sides and copies whole batches, so
 * it needs kafka-clients' network layer instead of its consumer and producer. One thread does the
 * work.
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.cli.importer;
