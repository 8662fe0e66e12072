/**
 * What the providers' clients share: connections, proxies, time limits, retries, streaming and the
 * refresh of credentials. A provider implements {@link io.minikafka.bucket.http.StorageApi}.
 * Requests run on the caller's thread, through OkHttp. Other threads connect, refresh and recheck
 * addresses, and apply the time limits.
 *
 * <p>Sharing one client instead of using the SDKs saves memory.
 */
@NullMarked
package io.minikafka.bucket.http;

import org.jspecify.annotations.NullMarked;
