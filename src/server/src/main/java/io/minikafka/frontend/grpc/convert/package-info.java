/** Converts between the broker's types and the admin API's messages. Any thread may call it. */
@NullMarked
package io.minikafka.frontend.grpc.convert;

import org.jspecify.annotations.NullMarked;
