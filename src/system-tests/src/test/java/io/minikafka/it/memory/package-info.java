/** Tests of the broker and its commands at their memory and connection limits. */
@NullMarked
package io.minikafka.it.memory;

import org.jspecify.annotations.NullMarked;
