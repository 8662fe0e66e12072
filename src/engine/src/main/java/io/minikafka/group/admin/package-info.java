/** Offset resets and config changes, as rules of the groups' state machine. */
@org.jspecify.annotations.NullMarked
package io.minikafka.group.admin;
