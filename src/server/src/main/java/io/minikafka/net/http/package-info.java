/** Connection limits, timeouts and TLS of the HTTP port. Runs on its event loops. */
@NullMarked
package io.minikafka.net.http;

import org.jspecify.annotations.NullMarked;
