/**
 * Little-endian codecs. Each field of a message is declared once, for both encoding and decoding.
 *
 * <p>A {@link io.minikafka.codec.Codec} defines the encoding of a type, is built from {@link
 * io.minikafka.codec.Codecs}, and writes to a {@link io.minikafka.codec.Sink}. A {@link
 * io.minikafka.codec.Blob} holds bytes that may still be in a file. Codecs are immutable; sinks and
 * buffers belong to one thread at a time.
 */
@NullMarked
package io.minikafka.codec;

import org.jspecify.annotations.NullMarked;
