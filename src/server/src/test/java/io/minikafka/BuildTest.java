package io.minikafka;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The build includes the native transport for each supported architecture. */
class BuildTest {
  @ParameterizedTest
  @ValueSource(strings = {"x86_64", "aarch_64"})
  void nativeEpollIsIncluded(String architecture) {
    assertNotNull(
        BuildTest.class.getResource(
            "/META-INF/native/libnetty_transport_native_epoll_" + architecture + ".so"));
  }
}
