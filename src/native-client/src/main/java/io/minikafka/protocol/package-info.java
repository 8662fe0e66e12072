/**
 * The messages of the native protocol, shared by client and broker;
 * docs/internals/native-protocol.md specifies it.
 *
 * <p>{@link io.minikafka.protocol.Api} lists the APIs and {@link io.minikafka.protocol.ErrorCode}
 * the errors. Each API has one class. A {@link io.minikafka.protocol.Call} is one version of an
 * API, with its request and response codecs; {@link io.minikafka.protocol.Calls} lists them all.
 * {@link io.minikafka.protocol.Frames} handles the framing. The handlers are in {@code
 * frontend.nativeprotocol}. Everything here is immutable.
 *
 * <p>A partition's log epoch is a counter that rises at every broker startup and truncation. It
 * lets the broker detect that a consumer's position was truncated away. A response's high watermark
 * field actually holds the last stable offset, because native reads see only committed records.
 */
@NullMarked
package io.minikafka.protocol;

import org.jspecify.annotations.NullMarked;
