package io.minikafka.group.share;

/** A member on one connection. Its locks end when that connection closes. */
public record Worker(String member, long connection) {}
