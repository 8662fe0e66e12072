/**
 * {@link OperatorWeekIT} and its parts. The test's thread runs the {@link Steps} and the checks.
 * Each client has a thread of its own, and reports to the {@link ClientHistory}.
 */
@NullMarked
package io.minikafka.it.week;

import org.jspecify.annotations.NullMarked;
