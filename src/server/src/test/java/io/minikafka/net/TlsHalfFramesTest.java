package io.minikafka.net;

import io.minikafka.suite.Extended;

@Extended
class TlsHalfFramesTest extends HalfFramesTest {
  @Override
  boolean usesTls() {
    return true;
  }
}
