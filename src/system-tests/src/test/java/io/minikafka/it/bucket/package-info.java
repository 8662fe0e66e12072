/** Process tests of a single broker with a bucket on Garage. */
@NullMarked
package io.minikafka.it.bucket;

import org.jspecify.annotations.NullMarked;
