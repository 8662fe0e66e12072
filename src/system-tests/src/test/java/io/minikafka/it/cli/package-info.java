/** Tests of the commands against a running broker. */
@NullMarked
package io.minikafka.it.cli;

import org.jspecify.annotations.NullMarked;
