package io.minikafka.registry;

/** A version of a subject, without its text. */
public record SubjectVersion(String subject, int version, int id, boolean deleted) {}
