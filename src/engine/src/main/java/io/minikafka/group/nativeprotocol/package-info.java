/**
 * The group protocol of the native clients, versions 0 and 1, as a pure state machine. The broker
 * assigns partitions, and each partition has at most one owner at any time. One thread at a time.
 * docs/develop/groups.md describes the rules.
 */
@NullMarked
package io.minikafka.group.nativeprotocol;

import org.jspecify.annotations.NullMarked;
