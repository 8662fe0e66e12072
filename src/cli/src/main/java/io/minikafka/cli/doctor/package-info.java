/**
 * {@code minikafka doctor}: the broker's findings, and the checks that only a client can run. Each
 * listener is probed on a thread of its own.
 */
@NullMarked
package io.minikafka.cli.doctor;

import org.jspecify.annotations.NullMarked;
