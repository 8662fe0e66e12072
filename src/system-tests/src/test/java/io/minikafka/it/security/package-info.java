/** Tests of TLS, authentication and authorization. */
@NullMarked
package io.minikafka.it.security;

import org.jspecify.annotations.NullMarked;
