/**
 * {@link LogMaintenance} and the results of inspecting, verifying and repairing a log. A {@link
 * LogCheck} is used by one thread at a time; the results are immutable.
 */
@NullMarked
package io.minikafka.partition.admin;

import org.jspecify.annotations.NullMarked;
