/** Verification and repair of an open log. Calls block and run on the worker threads. */
@NullMarked
package io.minikafka.log.repair;

import org.jspecify.annotations.NullMarked;
