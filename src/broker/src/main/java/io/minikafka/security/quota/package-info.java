/** The byte rates of principals, and the delays that enforce them. Any thread. */
@NullMarked
package io.minikafka.security.quota;

import org.jspecify.annotations.NullMarked;
