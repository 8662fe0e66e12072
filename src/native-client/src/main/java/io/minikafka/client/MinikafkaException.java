package io.minikafka.client;

import org.jspecify.annotations.Nullable;

/**
 * The base class of the client's exceptions. The subclass says what happened to the data: the
 * broker rejected it ({@link ServerException}), may have written it ({@link
 * UnknownOutcomeException}), or certainly has not ({@link NotSentException}, {@link
 * BufferFullException}).
 */
public abstract sealed class MinikafkaException extends RuntimeException
    permits BufferFullException,
        CommitRefusedException,
        ConnectionException,
        FencedInstanceException,
        FetchException,
        NotSentException,
        ServerException,
        UnknownOutcomeException,
        WakeupException {
  private static final long serialVersionUID = 1;

  MinikafkaException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
