/**
 * A JUnit extension that runs the broker as a child process; start with {@link
 * io.minikafka.junit.MinikafkaTest}. It needs only Java 17 and JUnit, and runs on the tests'
 * threads.
 */
@NullMarked
package io.minikafka.junit;

import org.jspecify.annotations.NullMarked;
