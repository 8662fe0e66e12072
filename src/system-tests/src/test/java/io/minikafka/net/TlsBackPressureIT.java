package io.minikafka.net;

import io.minikafka.suite.Interop;

/** The memory limits hold without sendfile too. */
@Interop
class TlsBackPressureIT extends BackPressureTest {
  @Override
  boolean usesTls() {
    return true;
  }
}
