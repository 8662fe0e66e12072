/**
 * Which deployment owns a prefix or a cluster ID, and who may use or take it. Any thread; calls
 * block.
 */
@NullMarked
package io.minikafka.deployment;

import org.jspecify.annotations.NullMarked;
