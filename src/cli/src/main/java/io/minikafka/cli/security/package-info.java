/** Commands that manage security. They run on the main thread. */
@NullMarked
package io.minikafka.cli.security;

import org.jspecify.annotations.NullMarked;
