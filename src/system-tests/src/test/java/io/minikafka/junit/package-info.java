/** Tests the packaged JUnit extension from {@code src/junit}, in JVMs of their own. */
@NullMarked
package io.minikafka.junit;

import org.jspecify.annotations.NullMarked;
