package io.minikafka.frontend.grpc;

import io.quarkus.test.junit.QuarkusTest;

@QuarkusTest
class ForeignClientTest extends ForeignClientContract {}
