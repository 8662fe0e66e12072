/**
 * Assembles logins, ACLs and quotas into {@link io.minikafka.security.Security}, which every
 * protocol shares, and checks rules against users. Lookups never block and run on any thread.
 */
@NullMarked
package io.minikafka.security;

import org.jspecify.annotations.NullMarked;
