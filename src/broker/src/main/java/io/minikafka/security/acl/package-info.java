/**
 * ACLs, and the access decisions that follow from them. Decisions never block and run on any
 * thread.
 */
@NullMarked
package io.minikafka.security.acl;

import org.jspecify.annotations.NullMarked;
