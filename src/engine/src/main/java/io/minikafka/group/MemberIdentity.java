package io.minikafka.group;

/** The member that a Kafka request names. Either id is empty if the client sent none. */
public record MemberIdentity(String member, String instance) {}
