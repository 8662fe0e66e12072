/** Tests of producers and consumers against a running broker. */
@NullMarked
package io.minikafka.it.client;

import org.jspecify.annotations.NullMarked;
