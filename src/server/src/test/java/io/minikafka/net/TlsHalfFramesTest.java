package io.minikafka.net;

class TlsHalfFramesTest extends HalfFramesTest {
  @Override
  boolean usesTls() {
    return true;
  }
}
