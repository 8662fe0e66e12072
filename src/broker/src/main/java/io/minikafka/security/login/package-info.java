/**
 * Users and authentication. Lookups never block and run on any thread. Password and token checks
 * run on a thread of their own, the hasher.
 */
@NullMarked
package io.minikafka.security.login;

import org.jspecify.annotations.NullMarked;
