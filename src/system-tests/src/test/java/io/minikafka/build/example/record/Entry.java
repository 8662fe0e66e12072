package io.minikafka.build.example.record;

/** Harmless. */
public interface Entry {}
