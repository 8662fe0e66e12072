package io.minikafka.net.http;

/**
 * The connection limit and the timeouts of the HTTP port.
 *
 * @param maxConnections how many connections may be open at once. At the limit, a new connection
 *     replaces another one or is closed.
 * @param requestTimeoutMs how long a request may take to arrive in full, from the start of the
 *     connection or from the request's first byte
 * @param idleTimeoutMs how long a connection may stay open without a request; 0 for no limit
 * @param sendTimeoutMs how long a client may read nothing of a response that is ready
 */
public record HttpSettings(
    int maxConnections, long requestTimeoutMs, long idleTimeoutMs, long sendTimeoutMs) {}
