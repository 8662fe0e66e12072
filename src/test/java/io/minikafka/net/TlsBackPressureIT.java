package io.minikafka.net;

import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The memory limits hold without sendfile too. */
@EnabledIfSystemProperty(
    named = "interop",
    matches = "true",
    disabledReason = "slow; enable with -Pinterop")
class TlsBackPressureIT extends BackPressureTest {
  @Override
  boolean usesTls() {
    return true;
  }
}
