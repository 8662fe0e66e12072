package io.minikafka.frontend.nativeprotocol;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Session;
import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Authenticate;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.login.Authentication;
import java.util.Optional;
import java.util.function.Consumer;

/** API 13: SASL for native clients. On the connection's thread. */
final class AuthenticateHandler {
  private AuthenticateHandler() {}

  static void authenticate(
      Authenticate.Request request, Session session, Consumer<Reply<Authenticate.Response>> done) {
    Authentication authentication = session.authentication();
    if (!authentication.expectsToken()) {
      Optional<Refusal> refusal =
          authentication.mechanisms().isEmpty()
              ? Optional.of(
                  Refusal.of(
                      BrokerError.INVALID_REQUEST,
                      "Authentication is disabled or already complete"))
              : authentication.begin("native", request.mechanism());
      if (refusal.isPresent()) {
        done.accept(Reply.failure(refusal.get()));
        return;
      }
    }
    session.authenticate(
        request.token().toArray(),
        result ->
            done.accept(
                switch (result) {
                  case Result.Done<Bytes>(Bytes token) ->
                      Reply.answer(new Authenticate.Response(token));
                  case Result.Refused<Bytes>(Refusal refusal) -> Reply.failure(refusal);
                }));
  }
}
