package io.minikafka.build.example.main;

/** Nothing imports it. */
public interface Entrance {}
