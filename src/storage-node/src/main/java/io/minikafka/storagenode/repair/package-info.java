/**
 * Replaces missing copies of ledgers: finds them, chooses their nodes and copies their entries. It
 * has no threads of its own, and its calls block.
 */
@NullMarked
package io.minikafka.storagenode.repair;

import org.jspecify.annotations.NullMarked;
