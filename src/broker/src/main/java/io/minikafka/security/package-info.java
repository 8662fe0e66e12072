/**
 * Who a caller is and what it may do, independent of the wire protocol. Lookups never block and run
 * on any thread. Changes run on the worker, and password and token checks on a thread of their own.
 */
@NullMarked
package io.minikafka.security;

import org.jspecify.annotations.NullMarked;
