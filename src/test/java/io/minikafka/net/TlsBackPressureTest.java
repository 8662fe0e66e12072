package io.minikafka.net;

/** The memory limits hold without sendfile too. */
class TlsBackPressureTest extends BackPressureTest {
  @Override
  boolean usesTls() {
    return true;
  }
}
