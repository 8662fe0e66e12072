package io.minikafka.protocol;

import io.minikafka.codec.Codec;

/**
 * One version of an API, with its codecs.
 *
 * @param <Q> the request type
 * @param <R> the type of a successful response
 */
public record Call<Q, R>(Api api, int version, Codec<Q> request, Codec<R> response) {
  @Override
  public String toString() {
    return api + " v" + version;
  }
}
