/** The partition assignors of protocols in which the broker assigns. Pure functions; any thread. */
@NullMarked
package io.minikafka.group.assignor;

import org.jspecify.annotations.NullMarked;
