package io.minikafka.net;

import io.minikafka.EngineObserver;

/** Why the broker closes a connection. The texts are metric labels. */
public enum CloseReason {
  TOO_MANY_CONNECTIONS("connection limit"),
  FRAME_TOO_LONG("frame too long"),
  FRAME_TOO_SHORT("frame too short"),
  MALFORMED_REQUEST("malformed request"),
  UNSUPPORTED_REQUEST("unsupported request"),
  REQUEST_LIMIT("request limit"),
  PRODUCE_FAILED("produce failed"),
  HTTP_CLIENT("http client"),
  GRPC_CLIENT("grpc client"),
  TLS_CLIENT("tls client"),
  PROXY_HEADER("proxy header"),
  PLAINTEXT_CLIENT("plaintext client"),
  TLS_FAILED("tls failed"),
  FRAME_TIMEOUT("frame timeout"),
  PAUSED("paused in a frame"),
  SLOW_SENDER("slow sender"),
  SLOW_READER("slow reader"),
  SEND_TIMEOUT("send timeout"),
  IDLE("idle"),
  NOT_ALLOWED("not allowed"),
  UNAUTHENTICATED("unauthenticated"),
  AUTHENTICATION_TIMEOUT("authentication timeout"),
  REVOKED("credentials revoked"),
  TOKEN_EXPIRED("token expired"),
  BY_OPERATOR("closed by operator"),
  NO_LEASE("no lease"),
  WRONG_BROKER("wrong broker"),
  STOPPING("stopping"),
  FAILED("failed");

  private final String text;

  CloseReason(String text) {
    this.text = text;
  }

  /** Reports that the broker is about to close a connection. */
  void reportTo(EngineObserver observer) {
    if (this != STOPPING) {
      observer.onConnectionRefused(text);
    }
  }

  String text() {
    return text;
  }
}
