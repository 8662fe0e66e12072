package io.minikafka;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The build runs the tests on the Java it promises, with assertions on. */
class BuildTest {
  @Test
  void testsRunOnJava25OrNewer() {
    assertTrue(Runtime.version().feature() >= 25, () -> "runs on " + Runtime.version());
  }

  @Test
  void assertionsAreOn() {
    assertTrue(BuildTest.class.desiredAssertionStatus());
  }

  @ParameterizedTest
  @ValueSource(strings = {"x86_64", "aarch_64"})
  void nativeEpollIsIncluded(String architecture) {
    assertNotNull(
        BuildTest.class.getResource(
            "/META-INF/native/libnetty_transport_native_epoll_" + architecture + ".so"));
  }
}
