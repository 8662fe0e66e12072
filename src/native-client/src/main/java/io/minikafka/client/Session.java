package io.minikafka.client;

/** An open connection and the results of its handshake. */
record Session(Connection connection, BrokerApi api, ServerDescription server) {}
