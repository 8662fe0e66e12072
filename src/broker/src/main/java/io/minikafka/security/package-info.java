/**
 * Authentication, authorization and quotas, independent of the wire protocol. Lookups never block
 * and run on any thread. Changes run on the worker. Password and token checks run on a thread of
 * their own, the hasher.
 */
@NullMarked
package io.minikafka.security;

import org.jspecify.annotations.NullMarked;
