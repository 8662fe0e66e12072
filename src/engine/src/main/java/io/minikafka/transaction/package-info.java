/**
 * Kafka's transaction coordinator as a pure state machine. One thread at a time. It shares the
 * offsets log with consumer groups, so a commit decision and its consumer offsets are one atomic
 * batch.
 */
@NullMarked
package io.minikafka.transaction;

import org.jspecify.annotations.NullMarked;
