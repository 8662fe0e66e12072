package io.minikafka.frontend.kafka;

import io.minikafka.broker.data.Session;
import io.minikafka.codec.Bytes;
import io.minikafka.net.CloseReason;
import io.minikafka.net.Request;
import io.minikafka.net.Response;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.login.Authentication;
import java.nio.ByteOrder;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * SaslHandshake and SaslAuthenticate, on the event loop. As in Kafka, a failure closes the
 * connection.
 */
final class SaslHandler {
  static final String PROTOCOL = "kafka";

  private SaslHandler() {}

  static void handshake(SaslHandshakeRequestData request, KafkaCall call) {
    Authentication authentication = call.session().authentication();
    var response = new SaslHandshakeResponseData().setMechanisms(authentication.mechanisms());
    if (response.mechanisms().isEmpty()) {
      call.respond(response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
    } else if (authentication.begin(PROTOCOL, request.mechanism()).isPresent()) {
      call.respondAndClose(
          response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code()),
          CloseReason.UNAUTHENTICATED);
    } else {
      call.connection.bareSaslTokens = call.version() == 0;
      call.respond(response);
    }
  }

  static void authenticate(SaslAuthenticateRequestData request, KafkaCall call) {
    var response = new SaslAuthenticateResponseData();
    if (!call.session().authentication().expectsToken()) {
      call.respond(
          response
              .setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
              .setErrorMessage("No SASL exchange is in progress"));
      return;
    }
    call.session()
        .authenticate(
            request.authBytes(),
            result -> {
              switch (result) {
                case Result.Done<Bytes>(Bytes token) ->
                    call.respond(
                        response
                            .setAuthBytes(token.toArray())
                            .setSessionLifetimeMs(
                                call.session().authentication().sessionLifetimeMs()));
                // Clients retry after a disconnect, but not after an authentication error.
                case Result.Refused<Bytes>(Refusal refusal)
                    when refusal.error() == BrokerError.THROTTLED ->
                    call.close(CloseReason.UNAUTHENTICATED, refusal.message());
                case Result.Refused<Bytes>(Refusal refusal) ->
                    call.respondAndClose(
                        response
                            .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                            .setErrorMessage(refusal.message()),
                        CloseReason.UNAUTHENTICATED);
              }
            });
  }

  /** After SaslHandshake v0, tokens travel in frames without a header or an error code. */
  static void bareToken(Request request, Session session) {
    request.begin(0, true, false);
    session.authenticate(
        Bytes.of(request.frame()).toArray(),
        result ->
            request.respond(
                result instanceof Result.Done<Bytes>(Bytes token)
                    ? out -> out.frame(ByteOrder.BIG_ENDIAN, sink -> sink.raw(token.buffer()))
                    : Response.close(CloseReason.UNAUTHENTICATED)));
  }
}
