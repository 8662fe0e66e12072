/**
 * The published state of an open log, its locks and transaction files, and what all logs share. Any
 * thread.
 */
@NullMarked
package io.minikafka.log.state;

import org.jspecify.annotations.NullMarked;
