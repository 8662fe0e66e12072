package io.minikafka.app.kafkaenv;

import io.minikafka.app.settings.SecurityProtocol;
import io.minikafka.security.login.LoginPolicy;
import io.vertx.core.http.ClientAuth;

/**
 * How one listener authenticates its clients.
 *
 * @param clientAuth whether the TLS handshake asks for a certificate
 */
public record ListenerSecurity(
    SecurityProtocol protocol, ClientAuth clientAuth, LoginPolicy logins) {}
